name: A wrong solution passes
description: Code that is wrong earns the points of the test that should catch it.
title: 'Wrong solution passes: '
labels: [grader, wrong-solution-passes]
body:
  - type: markdown
    attributes:
      value: |
        This is the most useful report that we can get. It becomes a mutant in the zoo, and a test that kills it.
        **Do not paste the code of somebody else.** A report is public, and so is a solution in it: a patch of a few lines is best.
  - type: input
    id: part
    attributes:
      label: Part
      placeholder: lab2b
    validations:
      required: true
  - type: textarea
    id: mistake
    attributes:
      label: The mistake
      description: What is wrong, and in which situation a client or another store notices it.
      placeholder: |
        The entry is sent before it is durable. If the store crashes between the two, …
    validations:
      required: true
  - type: textarea
    id: patch
    attributes:
      label: Patch
      description: The output of `git diff reference`, with the mistake made in the reference. If you cannot give a patch, describe the change.
      render: diff
    validations:
      required: true
  - type: input
    id: command
    attributes:
      label: Command that you ran
      placeholder: npx typekv grade lab2b --solution reference
    validations:
      required: true
  - type: textarea
    id: results
    attributes:
      label: Results as data
      description: The file that `--json results.json` writes.
      render: json
  - type: input
    id: property
    attributes:
      label: Property that it violates
      description: The heading of the part's page that says so, if there is one.
      placeholder: lab1#durability
  - type: input
    id: versions
    attributes:
      label: Versions
      description: The commit of TypeKV (`git rev-parse HEAD`), Node (`node --version`), operating system.
    validations:
      required: true
