/** The colours of the picture. They come from the variables of the style sheet. */
export class Palette {
  private readonly known = new Map<string, string>();

  /** The value of `--name`. */
  color(name: string): string {
    const known = this.known.get(name);
    if (known !== undefined) return known;
    const value = getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim();
    this.known.set(name, value);
    return value;
  }

  /** Clears the cached colours. Call it when the theme changes. */
  forget(): void {
    this.known.clear();
  }
}

const OWN_COLOR = new Set(['append', 'vote', 'heartbeat', 'snapshot', 'operations']);
const SPARE_COLORS = ['other-1', 'other-2', 'other-3'];

/**
 * The name of the colour for a group of messages.
 * @param groups all message groups of the run; groups without a fixed colour get spare colours in this order
 */
export function colorOfGroup(group: string, groups: readonly string[]): string {
  if (OWN_COLOR.has(group)) return group;
  if (group === 'periodic' || group === 'Raft') return 'heartbeat';
  const others = groups.filter((other) => !OWN_COLOR.has(other) && other !== 'periodic');
  // A protocol of the solution's own design has many other groups. They also get the colours that the run does not use.
  const spare = [...SPARE_COLORS, ...['append', 'vote', 'snapshot'].filter((color) => !groups.includes(color))];
  return spare[Math.max(0, others.indexOf(group)) % spare.length]!;
}

/** The name of a role's colour. A `pre-candidate` has the colour of a candidate. */
export function colorOfRole(role: string | undefined): string {
  if (role === undefined) return 'follower';
  if (/leader|primary/i.test(role)) return 'leader';
  return /candidate/i.test(role) ? 'candidate' : 'follower';
}

/** The name of a fault kind's colour. Append `-soft` to get the colour for filled areas. */
export function colorOfFault(kind: string): string {
  if (/partition|stall/.test(kind)) return 'partition';
  return /crash|pause/.test(kind) ? 'crash' : 'slow';
}
