name: Bug report
description: The target differs from the source, a pipeline stops, or a message misleads.
body:
  - type: markdown
    attributes:
      value: |
        If a message has a code, `millrace explain MR-…` says what to do.
        This report is public: remove passwords and private data. For a vulnerability, follow SECURITY.md instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: Steps
      description: Your command or configuration, and a made-up document that shows the problem. Mention a restart, an upgrade or a rename that came before it.
    validations:
      required: true
  - type: textarea
    id: versions
    attributes:
      label: Versions
      description: The output of `millrace --version`, and the versions of MongoDB and the target. Is MongoDB a standalone server, a replica set, sharded, or a hosted service?
    validations:
      required: true
  - type: textarea
    id: output
    attributes:
      label: Output
      description: The log around the problem, and the output of `millrace check` and `millrace status`. If data differs, add that of `millrace verify`, before you repair it.
      render: text
