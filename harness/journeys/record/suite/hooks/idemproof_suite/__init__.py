"""Reports the requests of the test clients of Django, Flask, and Starlette. It runs on Python 3.5 and later."""

from .django_client import patch_django
from .flask_client import patch_werkzeug
from .mocks import MOCK_LIBRARIES, patch_mock
from .process import name_connections, patch_asyncpg, patch_psycopg, patch_psycopg2
from .starlette_app import patch_starlette

PATCHES = {
    "asyncpg.connection": patch_asyncpg,
    "django.test.client": patch_django,
    "psycopg": patch_psycopg,
    "psycopg2": patch_psycopg2,
    "starlette.applications": patch_starlette,
    "werkzeug.test": patch_werkzeug,
    **dict.fromkeys(MOCK_LIBRARIES, patch_mock),
}


def start() -> None:
    """Prepare the process before the suite opens its first connection."""
    name_connections()
