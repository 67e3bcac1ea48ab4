import type { Anchor, AnchorsByPage } from '#grader/catalogue/property-record';

/** The same anchor for the three parts of Raft. */
export function inLab2a(anchor: Anchor): AnchorsByPage {
  return { lab2aa: anchor, lab2ab: anchor, lab2ac: anchor };
}

/**
 * The anchors for an invariant of Raft. In the parts after lab2a, they link to sections about the store: if Raft has
 * passed lab2a, the likely cause of a violation is that the store loses state.
 */
export function ofRaft(anchor: Anchor): AnchorsByPage {
  return {
    ...inLab2a(anchor),
    lab2b: 'lab2b#how-to-read-a-failure',
    lab2c: 'lab2c#receiving',
    lab3a: 'lab3a#simulation',
    lab3b: 'lab3b#linearizability',
    lab5a: 'lab5a#simulation',
    lab5b: 'lab5b#simulation',
    lab5c: 'lab5c#simulation',
    lab5d: 'lab5d#persisting',
  };
}
