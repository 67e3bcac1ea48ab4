import { isClientActor, stateFieldsIn } from '#harness/report/model/event-data';
import type { ReportEvent } from '#harness/report/report-data';
import type { ActorState, Cell } from '#harness/story/story';
import type { EntryPosition, LogFacts } from '#harness/trace/facts';

import { KeyRecords } from './key-records';
import { plainPut } from './plain-keys';
import { answerText, clipped } from './sentences';
import { type Subject, isField } from './subject';

const ROWS_MAX = 3;
const ENTRIES_MAX = 4;
const TEXT_MAX = 48;

/** The fields that stand beside the name of an actor. */
const STANDING = ['role', 'term'];

/** Follows one actor through a run, and describes the part of its state that the violation is about. */
export class ActorStates {
  private condition = '';
  private fields = new Map<string, string>();
  private log: LogFacts | undefined;
  private readonly records: KeyRecords | undefined;
  private call: Cell | undefined;
  /** What the client's last request puts. */
  private put: string | undefined;

  /**
   * @param options.family see `KeyRecords`
   * @param options.region the only region to follow, on a store that has several
   */
  constructor(
    private readonly actor: string,
    private readonly subject: Subject,
    private readonly options: {
      readonly family: string | undefined;
      readonly showsSync: boolean;
      readonly region: unknown;
    },
  ) {
    if (subject.key !== undefined) this.records = new KeyRecords(subject.key, options.family);
  }

  add(event: ReportEvent): void {
    const { kind, data } = event;
    this.records?.add(event);
    if (kind === 'invoke')
      [this.call, this.put] = [{ text: 'waits', is: 'pending' }, plainPut(data.request, this.subject)];
    if (kind === 'return')
      this.call = { text: data.outcome === 'unknown' ? 'no answer' : `got ${clipped(answerText(data), TEXT_MAX / 2)}` };
    if (kind === 'return' && data.is === 'ok' && this.put !== undefined)
      this.call = { text: clipped(`believes ${this.put}`, TEXT_MAX) };
    if (kind === 'crash') this.condition = 'down';
    if (kind === 'pause') this.condition = 'paused';
    if (kind === 'resume') this.condition = '';
    if (kind === 'start')
      [this.condition, this.fields] = [
        (data.incarnation ?? 1) > 1 ? 'restarted' : '',
        new Map([...this.fields].filter(([name]) => !STANDING.includes(name))),
      ];
    const { region, ...fields } = stateFieldsIn(event) ?? {};
    if (region !== undefined && region !== this.options.region) return;
    for (const [name, value] of Object.entries(fields)) this.fields.set(name, String(value));
    if (kind === 'state' && 'log' in data) this.log = data.logFacts;
  }

  describe(): ActorState {
    if (isClientActor(this.actor)) return { rows: { '': this.call === undefined ? [] : [this.call] } };
    const isOff = this.condition === 'down' || this.condition === 'paused';
    const [role, term] = STANDING.map((name) => this.fields.get(name));
    const standing =
      isOff || role === undefined ? this.condition : `${role}${term === undefined ? '' : `, term ${term}`}`;
    const records = this.records?.rows(this.options.showsSync) ?? {};
    return {
      standing,
      isOff,
      rows: { ...records, ...Object.fromEntries(this.rows().slice(0, ROWS_MAX - Object.keys(records).length)) },
    };
  }

  private rows(): (readonly [string, readonly Cell[]])[] {
    const { fields, actors, region, progressFields } = this.subject;
    const names = [...this.fields.keys()];
    const isWanted = (name: string): boolean => !progressFields.has(name) || actors.length < 2 || actors.includes(name);
    const shown = new Set([
      // The scheduler has a field for each region.
      ...names.filter((name) => name === `region ${region}`),
      ...fields.flatMap((field) =>
        names.filter((name) => isField(name, field, this.subject) && isWanted(name)).slice(0, 2),
      ),
    ]);
    return [...shown].filter((name) => !STANDING.includes(name)).map((name) => [name, this.cells(name)] as const);
  }

  private cells(name: string): readonly Cell[] {
    const value = this.fields.get(name)!;
    if (name !== 'log' || this.log === undefined) return value === '' ? [] : [{ text: clipped(value, TEXT_MAX) }];
    const { entries, snapshot } = this.log;
    const commit = Number(this.fields.get('commit') ?? 0);
    const cell = ([index, term]: EntryPosition): Cell => ({
      text: `${index}@${term}`,
      is: index <= commit ? 'safe' : 'pending',
    });
    return [
      ...(snapshot === undefined ? [] : [{ ...cell(snapshot), note: 'snapshot', is: 'safe' as const }]),
      ...(entries.length > ENTRIES_MAX ? [{ text: '…' }] : []),
      ...entries.slice(-ENTRIES_MAX).map(cell),
    ];
  }
}
