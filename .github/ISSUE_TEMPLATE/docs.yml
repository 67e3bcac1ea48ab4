name: A page is unclear
description: A page, a hint, a comment in a stub or a message of a failure is wrong or hard to understand.
labels: [docs]
body:
  - type: input
    id: where
    attributes:
      label: Where
      description: The file and the heading, or the function in the stub, or the test.
      placeholder: lab2ab#commit
    validations:
      required: true
  - type: textarea
    id: sentence
    attributes:
      label: The sentence
      description: Copy it.
    validations:
      required: true
  - type: textarea
    id: understood
    attributes:
      label: What you understood, or what you looked for and did not find
    validations:
      required: true
  - type: textarea
    id: better
    attributes:
      label: What would have helped
