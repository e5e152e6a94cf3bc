name: Proposal for a change
description: Something that you need, and that Millrace does not do.
body:
  - type: textarea
    id: need
    attributes:
      label: What are you trying to do?
      description: Name the source, the target and the amount of data, and how you manage today.
    validations:
      required: true
  - type: textarea
    id: proposal
    attributes:
      label: What should Millrace do?
      description: Show the command or configuration that you would like to write. Another target can be a plugin; see docs/development/add-a-target.md.
