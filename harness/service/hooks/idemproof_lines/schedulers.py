"""Finds the jobs of APScheduler 3 and of `schedule`. These check the clock, so a trial calls a job directly."""

from __future__ import annotations

import contextlib
import functools
import inspect
import sys
from typing import Any, Callable

from .frames import path_in_project, stack
from .settings import SETTINGS
from .timers import LONG_SECONDS, Timer, add_timer

# The value of APScheduler's constant `STATE_RUNNING`.
RUNNING = 1


class Task(Timer):
    """A job that a scheduling library runs."""

    def __init__(self, name: str, run: Callable[[], object], is_set: Callable[[], bool]) -> None:
        super().__init__(name)
        self.run = run
        self.look = is_set

    def is_set(self) -> bool:
        """Return whether the job is still scheduled."""
        return self.look()

    def wake(self) -> bool:
        """Run the job, and wait until it ends."""
        self.run()
        return True


def add_task(key: object, function: Any, run: Callable[[], object], is_set: Callable[[], bool]) -> Timer | None:
    """Register a scheduled job. Return None if its function is outside the project."""
    path = next(filter(None, (path_in_project(frame.f_code.co_filename) for frame in stack())), None)
    while isinstance(function, functools.partial):
        function = function.func
    title = getattr(function, "__name__", "job").strip("<>")
    if path is None or "timers" not in SETTINGS:
        return None
    return add_timer(key, f"{title} in {path}", lambda name: Task(name, run, is_set))


def patch_apscheduler(module: Any) -> None:
    """Patch APScheduler to register each repeating job, and to skip the runs of a job that a trial holds."""
    scheduler_class, executor_class = module.BaseScheduler, module.BaseExecutor
    add_job, remove_job, submit_job = scheduler_class.add_job, scheduler_class.remove_job, executor_class.submit_job
    modify_job = scheduler_class.modify_job
    # Keep our own list of jobs, because asking the scheduler for them might query its database.
    timers: dict[tuple[int, str], Timer | None] = {}
    jobs: dict[tuple[int, str], Any] = {}

    def is_set(scheduler: Any, key: tuple[int, str]) -> bool:
        # A paused job has no next run.
        return scheduler.state == RUNNING and key in timers and getattr(jobs[key], "next_run_time", True) is not None

    @functools.wraps(add_job)
    def add(self: Any, *given: object, **options: object) -> object:
        job = add_job(self, *given, **options)
        with contextlib.suppress(Exception):
            key = (id(self), job.id)
            if is_slow(job.trigger):
                jobs[key] = job
                timers[key] = add_task(key, job.func, lambda: run_job(self, jobs[key]), lambda: is_set(self, key))
        return job

    @functools.wraps(modify_job)
    def modify(self: Any, job_id: str, *given: object, **options: object) -> object:
        job = modify_job(self, job_id, *given, **options)
        if (id(self), job_id) in jobs:
            jobs[id(self), job_id] = job
        return job

    @functools.wraps(remove_job)
    def remove(self: Any, job_id: str, *given: object, **options: object) -> object:
        timers.pop((id(self), job_id), None)
        return remove_job(self, job_id, *given, **options)

    @functools.wraps(submit_job)
    def submit(self: Any, job: Any, *given: object, **options: object) -> object:
        timer = timers.get((id(self._scheduler), job.id))
        return None if timer and timer.is_held() else submit_job(self, job, *given, **options)

    scheduler_class.add_job, scheduler_class.remove_job, executor_class.submit_job = add, remove, submit
    scheduler_class.modify_job = modify


def is_slow(trigger: Any) -> bool:
    """Return whether a trigger repeats, at an interval that is too long to count as polling."""
    datetime = sys.modules["datetime"]
    first = trigger.get_next_fire_time(None, datetime.datetime.now(datetime.timezone.utc))
    second = first and trigger.get_next_fire_time(first, first + datetime.timedelta(microseconds=1))
    return bool(second and (second - first).total_seconds() >= LONG_SECONDS)


def run_job(scheduler: Any, job: Any) -> None:
    """Run a job. A coroutine runs in its scheduler's event loop, because it may use that loop's connections."""
    result = job.func(*job.args, **job.kwargs)
    if inspect.iscoroutine(result):
        sys.modules["asyncio"].run_coroutine_threadsafe(result, scheduler._eventloop).result()


def patch_schedule(module: Any) -> None:
    """Patch the library `schedule` like APScheduler. Skip a project's own module of the same name."""
    if not hasattr(module, "CancelJob"):
        return
    do, should_run = module.Job.do, module.Job.should_run
    timers: dict[object, Timer | None] = {}

    @functools.wraps(do)
    def add(self: Any, *given: object, **options: object) -> object:
        job = do(self, *given, **options)
        with contextlib.suppress(Exception):
            if self.unit != "seconds" or self.interval >= LONG_SECONDS:
                timers[self] = add_task(self, self.job_func, self.job_func, lambda: self in self.scheduler.jobs)
        return job

    def is_due(self: Any) -> bool:
        timer = timers.get(self)
        return bool(should_run.fget(self)) and not (timer and timer.is_held())

    module.Job.do, module.Job.should_run = add, property(is_due)
