import type {
  Anomaly,
  AnomalyDependency,
  AnomalyOperation,
  AnomalyTransaction,
} from '#harness/checkers/snapshot-isolation/explain/anomaly';

/** A text label in the picture. Coordinates are in pixels, and `x` is the left end of the text. */
export interface PlacedText {
  readonly x: number;
  readonly y: number;
  readonly text: string;
  readonly isWrong: boolean;
}

/** The lane of a transaction: a bar from its start to its commit. */
export interface TransactionLane {
  readonly title: PlacedText;
  readonly from: number;
  readonly to: number;
  readonly y: number;
  readonly status: AnomalyTransaction['status'];
  readonly hasCommit: boolean;
  readonly operations: readonly PlacedText[];
}

/** The versions of a key, each at its timestamp. */
export interface KeyLane {
  readonly title: PlacedText;
  readonly y: number;
  readonly versions: readonly { readonly x: number; readonly value: PlacedText | undefined }[];
}

export interface Arrow {
  readonly path: string;
  readonly label: PlacedText;
  readonly closes: boolean;
}

export interface AnomalyLayout {
  readonly width: number;
  readonly height: number;
  readonly moments: readonly { readonly x: number; readonly label: string }[];
  readonly keys: readonly KeyLane[];
  readonly lanes: readonly TransactionLane[];
  readonly arrows: readonly Arrow[];
  /**
   * The position of the snapshot from which a wrong value was read. The read should have seen the versions to the left
   * of this position.
   */
  readonly snapshot: { readonly x: number; readonly bottom: number } | undefined;
}

const MARGIN = 12;
/** The width in pixels of a regular and of a bold character in the picture's font. */
const CHARACTER = 6.7;
const BOLD_CHARACTER = 7.7;
const LINE = 17;
const AXIS = 26;
const KEY_LANE = 40;
/** The distance in pixels from the title of a lane to its bar. */
const TITLE = 14;
/** How far an arrow bends, so that two arrows between the same points do not overlap. */
const BEND = 44;

/**
 * Lays out one lane per transaction and key of an anomaly. Timestamps are evenly spaced, because only their order
 * matters.
 */
export function layOutAnomaly(anomaly: Anomaly, width: number): AnomalyLayout {
  return new Layout(anomaly, width).result();
}

class Layout {
  constructor(
    private readonly anomaly: Anomaly,
    private readonly width: number,
  ) {}

  result(): AnomalyLayout {
    const { moments, transactions, dependencies } = this.anomaly;
    const keys = this.keyLanes();
    const lanes: TransactionLane[] = [];
    const gaps: number[] = [];
    let top = AXIS + keys.length * KEY_LANE + 10;
    transactions.forEach((transaction, index) => {
      const lane = this.lane(transaction, top + TITLE);
      lanes.push(lane);
      gaps.push(lane.y + 10 + lane.operations.length * LINE);
      top = gaps[index]! + LINE * (1 + dependencies.filter((dependency) => gapOf(dependency) === index).length);
    });
    const wrong = transactions.findIndex(({ operations }) => operations.some(({ isWrong }) => isWrong));
    return {
      width: this.width,
      height: top,
      moments: moments.map((label) => ({ x: this.x(label), label })),
      keys,
      lanes,
      arrows: dependencies.map((dependency, index) => this.arrow(dependency, index, lanes, gaps)),
      snapshot: wrong < 0 ? undefined : { x: lanes[wrong]!.from, bottom: lanes[wrong]!.y },
    };
  }

  private x(moment: string): number {
    const { moments, versions } = this.anomaly;
    // Leave space at the right for the value of the last version, up to a quarter of the width.
    const longest = Math.max(0, ...versions.map(({ value }) => value.length)) * CHARACTER;
    const [first, last] = [MARGIN + 24, this.width - MARGIN - Math.max(24, Math.min(longest + 12, this.width / 4))];
    return Math.round(first + ((last - first) * moments.indexOf(moment)) / Math.max(1, moments.length - 1));
  }

  private keyLanes(): KeyLane[] {
    const { versions, transactions } = this.anomaly;
    const keys = new Set([...transactions.flatMap(({ operations }) => operations), ...versions].map(({ key }) => key));
    return [...keys].map((key, index) => {
      const y = AXIS + index * KEY_LANE + 27;
      const own = versions.filter((version) => version.key === key);
      const placed = own.map(({ version, value }, i) => {
        const x = this.x(version);
        const end = own[i + 1] === undefined ? this.width - MARGIN : this.x(own[i + 1]!.version) - 12;
        const fits = value.length * CHARACTER <= end - x - 9;
        return { x, value: fits ? { x: x + 9, y: y + 4, text: value, isWrong: false } : undefined };
      });
      return { title: { x: MARGIN, y: y - 10, text: `versions of ${key}`, isWrong: false }, y, versions: placed };
    });
  }

  private lane({ name, start, commit, status, operations }: AnomalyTransaction, y: number): TransactionLane {
    const from = this.x(start);
    const to = commit === undefined ? Math.min(from + 70, this.width - MARGIN) : this.x(commit);
    const end = status === 'committed' ? '' : status === 'aborted' ? ', rolled back' : ', outcome unknown';
    return {
      title: this.text(`${name}${end}`, from, y - 9, true),
      ...{ from, to, y, status, hasCommit: commit !== undefined },
      operations: operations.map((operation, i) =>
        this.operation(operation, operation.kind === 'read' ? from : to, y + 10 + (i + 0.7) * LINE),
      ),
    };
  }

  private operation(operation: AnomalyOperation, x: number, y: number): PlacedText {
    const [full, short] = [describeOperation(operation, true), describeOperation(operation, false)];
    const text = full.length * CHARACTER <= this.width - 2 * MARGIN ? full : short;
    return { ...this.text(text, x, y, operation.isWrong), isWrong: operation.isWrong };
  }

  /** Places a text at `x`, or further left if it would not fit. */
  private text(text: string, x: number, y: number, isBold = false): PlacedText {
    const last = this.width - MARGIN - text.length * (isBold ? BOLD_CHARACTER : CHARACTER);
    return { x: Math.round(Math.max(MARGIN, Math.min(x, last))), y: Math.round(y), text, isWrong: false };
  }

  /**
   * Draws the arrow of a dependency, from the event that must come first to the event that must come later. An arrow
   * that goes to the left contradicts the timestamps.
   */
  private arrow(
    dependency: AnomalyDependency,
    index: number,
    lanes: readonly TransactionLane[],
    gaps: readonly number[],
  ): Arrow {
    const { from, to, kind, key, label, closes } = dependency;
    const isAnti = kind === 'read-write';
    const [first, second] = [lanes[from]!, lanes[to]!];
    const [x1, x2] = isAnti ? [first.from, second.to] : [first.to, second.from];
    const bend = index % 2 === 0 ? BEND : -BEND;
    const middle = (first.y + second.y) / 2;
    const path = `M${x1} ${first.y} C${x1 + bend} ${middle} ${x2 + bend} ${middle} ${x2} ${second.y}`;
    const gap = gapOf(dependency);
    const slot = this.anomaly.dependencies.slice(0, index).filter((other) => gapOf(other) === gap).length;
    const text = closes ? `${kind}: ${label}` : [kind, key].filter((part) => part !== undefined).join(' ');
    const place = this.text(text, Math.max(x1, x2) + BEND + 8, gaps[gap]! + (slot + 0.9) * LINE, closes);
    return { path, label: { ...place, isWrong: closes }, closes };
  }
}

/** The lane below which the label of a dependency's arrow is placed. */
function gapOf({ from, to }: AnomalyDependency): number {
  return Math.min(from, to);
}

/** Describes an operation: `reads "a" = "1" (version 1177.0)`. The value is omitted if the text would be too long. */
function describeOperation({ kind, key, value, version }: AnomalyOperation, withValue: boolean): string {
  if (kind === 'write')
    return value === 'nothing' ? `deletes ${key}` : `writes ${key}${withValue ? ` = ${value}` : ''}`;
  if (version === undefined) return `reads ${key} = ${value}`;
  return withValue ? `reads ${key} = ${value} (version ${version})` : `reads ${key}, version ${version}`;
}
