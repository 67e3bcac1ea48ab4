# A proposal gets the result of the entry at its index, even if that is another leader's entry.
file: replica.ts
find: |
  if (proposal?.term === term) proposal.resolve(result);
replace: |
  proposal?.resolve(result);
