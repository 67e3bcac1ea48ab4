import { RENAMED_EXPORTS } from '#releases/first-release';

import { codeCell, htmlTable } from './html-table';

/** The exports that had other names in the first release. */
export function renamedExportsTable(): string {
  const rows = Object.entries(RENAMED_EXPORTS).flatMap(([module, names]) =>
    Object.entries(names).map(([released, current]) => [module, released, current].map(codeCell)),
  );
  return htmlTable({ label: 'Renamed exports', columns: ['Module', 'First release', 'Current name'], rows });
}
