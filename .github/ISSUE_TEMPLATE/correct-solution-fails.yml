name: A correct solution fails
description: A test takes points from code that is correct, or a grade differs between two machines.
title: 'Correct solution fails: '
labels: [grader, correct-solution-fails]
body:
  - type: markdown
    attributes:
      value: |
        Read first what the failure message names: the page, the property, and the report. If you still think that the code is correct, tell us.
        A report is public, and so is the code in it. Show the lines that matter, not a whole solution.
  - type: input
    id: replay
    attributes:
      label: Replay command
      description: The line of the failure message that begins with `npx typekv grade`.
      placeholder: npx typekv grade lab2b --test partitions --seed 17
    validations:
      required: true
  - type: textarea
    id: results
    attributes:
      label: Results as data
      description: The file that `--json results.json` writes. It has the message and the trace hash.
      render: json
    validations:
      required: true
  - type: textarea
    id: code
    attributes:
      label: Code or patch
      description: The functions that the failure is about, or the output of `git diff reference`.
      render: diff
    validations:
      required: true
  - type: textarea
    id: argument
    attributes:
      label: Why it is correct
      description: What the page, the comment in the stub or the paper allows, and where the test asks for more.
    validations:
      required: true
  - type: dropdown
    id: repeats
    attributes:
      label: Does the replay command give the same failure each time?
      options:
        - 'Yes'
        - 'No: sometimes it passes, or fails in another way'
        - 'It differs between two machines'
    validations:
      required: true
  - type: input
    id: node
    attributes:
      label: Node version
      description: The output of `node --version`.
      placeholder: v26.15.1
    validations:
      required: true
  - type: input
    id: versions
    attributes:
      label: Other versions
      description: The commit of TypeKV (`git rev-parse HEAD`), operating system, processor.
    validations:
      required: true
