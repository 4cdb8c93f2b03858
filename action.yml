name: Idemproof
description: Tests that a retry, a double click, or a redelivered webhook does not create a second order or payment
branding: { icon: repeat, color: green }
inputs:
  target:
    description: The target file, or its folder
    default: target.yaml
  arguments:
    description: Further arguments of `idemproof run`, quoted as in a shell, such as `--quick --known known.json`
    default: ""
  version:
    description: A tag or commit of Idemproof to run. It comes from the repository of this action. Default is the checkout of this action
    default: ""
  artifact:
    description: The name of the artifact with the reports. Jobs of one workflow need different names
    default: idemproof
runs:
  using: composite
  steps:
    - id: before
      shell: bash
      run: printf 'path=%s\nrepository=%s\n' "$PATH" "$REPOSITORY" >>"$GITHUB_OUTPUT"
      env:
        REPOSITORY: ${{ github.action_repository }}
    - uses: actions/setup-node@v5
      with: { node-version: 24, package-manager-cache: false }
    - shell: bash
      run: '"$GITHUB_ACTION_PATH/.github/action/run.sh"'
      env:
        IDEMPROOF_TARGET: ${{ inputs.target }}
        IDEMPROOF_ARGUMENTS: ${{ inputs.arguments }}
        IDEMPROOF_VERSION: ${{ inputs.version }}
        IDEMPROOF_REPOSITORY: ${{ steps.before.outputs.repository }}
        IDEMPROOF_JOB_PATH: ${{ steps.before.outputs.path }}
    - if: always()
      uses: actions/upload-artifact@v7
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/idemproof/reports
        if-no-files-found: ignore
