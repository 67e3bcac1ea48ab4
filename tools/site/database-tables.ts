/** The tables that the pages on the cluster and on SQL take from the code. */
import { escapeMarkup } from '#harness/report/story/html/escape';
import { METRICS } from '#server/store-process/prometheus-text';
import { FUNCTIONS_BY_SUBJECT } from '#sql/expressions/functions/call-function';
import { IGNORED } from '#sql/parser/ignored';
import { AGGREGATES, SPECIAL } from '#sql/parser/parse-call';
import { NOOP_VARIABLES, SUPPORTED_VARIABLES } from '#sql/session/system-variables';
import { SQL_MODES } from '#sql/session/variable-values';
import { CHARACTER_SETS } from '#sql/values/character-sets';
import { COLLATIONS } from '#sql/values/collations';
import { cell, codeCell, htmlTable } from '#teach/markdown/html-table';

export function metricsTable(): string {
  const rows = METRICS.map(({ name, type, help }) => [codeCell(name), textCell(type), textCell(help)]);
  return htmlTable({ label: 'Metrics', columns: ['Metric', 'Type', 'Meaning'], rows });
}

export function collationsTable(): string {
  const rows = CHARACTER_SETS.map((set) => {
    const collations = COLLATIONS.filter(({ characterSet }) => characterSet === set);
    return [
      codeCell(set.name),
      namesCell([...new Set(collations.flatMap(({ name, mariadbName }) => [name, mariadbName]))]),
    ];
  });
  return htmlTable({ label: 'Collations', columns: ['Character set', 'Collations'], rows });
}

export function functionsTable(): string {
  // The parser has some functions of its own, and gives others internal names such as `TRIM BOTH`.
  const isListed = (name: string): boolean => !name.includes(' ') && !(name in SPECIAL);
  const subjects: (readonly [string, readonly string[]])[] = [
    ...Object.entries(FUNCTIONS_BY_SUBJECT).map(
      ([subject, all]) => [subject, Object.keys(all).filter(isListed)] as const,
    ),
    ['with a special syntax', Object.keys(SPECIAL)],
    ['aggregates', AGGREGATES],
  ];
  const rows = subjects.map(([subject, names]) => [textCell(subject), namesCell(names.toSorted())]);
  return htmlTable({ label: 'Functions', columns: ['Subject', 'Functions'], rows });
}

export function variablesTable(): string {
  const rows = Object.entries(SUPPORTED_VARIABLES).map(([name, { initial }]) => [
    codeCell(name),
    namesCell(String(initial).split(',')),
  ]);
  return htmlTable({ label: 'Variables', columns: ['Variable', 'Default'], rows });
}

export function ignoredTable(): string {
  const ignored = [
    ...Object.values(IGNORED),
    ...Object.entries(NOOP_VARIABLES).map(([name, { reason }]) => ({ place: 'SET', clauses: [name], reason })),
    ...Object.entries(SQL_MODES).flatMap(([mode, reason]) =>
      reason === undefined ? [] : { place: 'sql_mode', clauses: [mode], reason },
    ),
  ];
  const rows = ignored.map(({ place, clauses, reason }) => [textCell(place), namesCell(clauses), textCell(reason)]);
  return htmlTable({ label: 'What is ignored', columns: ['In', 'Ignored', 'Why it does not matter'], rows });
}

function textCell(text: string): string {
  return cell(escapeMarkup(text));
}

function namesCell(names: readonly string[]): string {
  return cell(names.map((name) => `<code>${escapeMarkup(name)}</code>`).join(', '));
}
