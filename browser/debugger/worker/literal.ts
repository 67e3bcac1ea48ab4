/** A plain value as it is written in TypeScript: `{ step: 4, do: 'heal' }`. */
export function literal(value: unknown): string {
  if (typeof value === 'string')
    return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
  if (Array.isArray(value)) return `[${value.map(literal).join(', ')}]`;
  if (typeof value !== 'object' || value === null) return String(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  if (fields.length === 0) return '{}';
  const texts = fields.map(([name, field]) => `${/^[a-z_]\w*$/i.test(name) ? name : literal(name)}: ${literal(field)}`);
  return `{ ${texts.join(', ')} }`;
}
