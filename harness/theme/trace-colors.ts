/** A colour that lets the lanes show through. */
function veil(token: string): string {
  return `color-mix(in srgb, var(--${token}) 10%, transparent)`;
}

/**
 * Which token stands for which role, fault and kind of message, as CSS variables. The trace of a report, the debugger
 * and the status page share them, and a canvas reads them by these names.
 */
export const TRACE_COLORS = `
:root {
  --leader: var(--ink); --on-leader: var(--on);
  --candidate: color-mix(in srgb, var(--yellow) 40%, var(--card)); --on-candidate: var(--ink);
  --follower: var(--line); --on-follower: var(--ink);
  --down: var(--red-soft);
  --illegal-soft: ${veil('red')};
  --partition: var(--tint-4); --partition-soft: ${veil('tint-4')};
  --slow: var(--tint-3); --slow-soft: ${veil('tint-3')};
  --crash: var(--soft); --crash-soft: ${veil('soft')};
  --append: var(--blue); --vote: var(--tint-3); --snapshot: var(--tint-2); --operations: var(--tint-1);
  --heartbeat: var(--edge); --other-1: var(--tint-4); --other-2: var(--tint-5); --other-3: var(--soft);
}
.role { display: inline-block; padding: 0 7px; border-radius: var(--radius-box); white-space: nowrap; }
.role-follower { background: var(--follower); color: var(--on-follower); }
.role-candidate { background: var(--candidate); color: var(--on-candidate); }
.role-leader { background: var(--leader); color: var(--on-leader); font-weight: 700; }
.role-down { border: 1px dashed var(--red); background: var(--down); color: var(--red); }
`;
