name: Bug report
description: A wrong result, advice that did not work, or an error.
body:
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `restate-preflight --version`, and the version of Restate.
    validations: { required: true }
  - type: textarea
    id: problem
    attributes:
      label: What happened
      description: The command, its output and exit code, and what you expected.
    validations: { required: true }
  - type: textarea
    id: capture
    attributes:
      label: Capture
      description: >-
        While the problem lasts, run `restate-preflight capture -o capture.json.gz` with your usual connection flags, and attach the file.
        A capture replaces names and addresses with tokens. Issues are public, so look at the file first.
