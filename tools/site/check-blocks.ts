import { commandsIn } from '#cli/commands';
import { PARTS } from '#kit/parts';
import type { Token } from '#teach/markdown/markdown-types';

import type { Document } from './document';
import type { Problem } from './broken-docs';
import type { Generators } from './cache/generators';
import { isContainer } from './containers';
import { isFigurePicture, isScene } from './figures';
import { ILLUSTRATIONS } from './layout/illustrations';
import { LANGUAGES } from './markdown';
import { isMarker } from './marked-blocks';

/** Finds mistakes in a page: a missing title; an unknown container, part or code language; or an image. */
export function checkBlocks({ file, headings, tokens }: Document): Problem[] {
  const untitled =
    headings[0]?.level === 1 ? [] : [{ file, line: 1, message: 'expected a title (# Title) as the first heading' }];
  const problems = tokens.flatMap((token) => {
    const message = problemOf(token);
    return message === undefined ? [] : [{ file, line: (token.map?.[0] ?? 0) + 1, message }];
  });
  return [...untitled, ...problems];
}

/** Finds the tables of interfaces that do not exist. Unlike `checkBlocks`, this needs the compiler. */
export function checkInterfaces({ file, tokens }: Document, generators: Generators): Problem[] {
  return tokens.flatMap(({ type, info, map }) => {
    if (type !== 'container_fields_open' && type !== 'container_json_open') return [];
    const [, source = '', name = ''] = info.trim().split(/\s+/);
    if (generators('field-table').fieldsOf(source, name) !== undefined) return [];
    return [{ file, line: (map?.[0] ?? 0) + 1, message: `there is no interface '${name}' in the file '${source}'` }];
  });
}

function problemOf({ type, content, info, children }: Token): string | undefined {
  const marker = type === 'inline' ? content.split('\n').find(isMarker) : undefined;
  if (marker !== undefined) return `this marker is malformed or lacks its partner: ${marker}`;
  const container = /^container_(.*)_open$/.exec(type)?.[1];
  if (container !== undefined && !isContainer(container)) return `unknown container: ${container}`;
  if (type === 'container_simulation_open') return problemOfFigure(info.trim().split(/\s+/)[1]);
  if (type === 'container_tile_open') return problemOfTile(info.trim().split(/\s+/)[1]);
  if (type === 'container_graded-tests_open') return problemOfPart(info.trim().split(/\s+/)[1] ?? '');
  if (type === 'container_options_open') return problemOfCommand(info.trim().split(/\s+/)[1] ?? '');
  if (type === 'fence' && !isKnown(info)) {
    return `unknown language of a code block: '${info.trim()}'. Available languages: ${LANGUAGES.join(', ')}`;
  }
  const image = children?.find((child) => child.type === 'image' && !isFigurePicture(String(child.attrGet('src'))));
  return image === undefined
    ? undefined
    : `only pictures of figures are supported (image '${String(image.attrGet('src'))}')`;
}

function problemOfFigure(name: string | undefined): string | undefined {
  return isScene(name) ? undefined : `there is no figure '${name}' in docs/figures/: see tools/figures/README.md`;
}

function problemOfTile(name: string | undefined): string | undefined {
  const isKnownName = name === undefined || name in ILLUSTRATIONS;
  return isKnownName ? undefined : `there is no illustration '${name}' in tools/site/layout/illustrations.ts`;
}

function problemOfPart(part: string): string | undefined {
  const names = PARTS.map(({ name }) => name);
  return names.includes(part) ? undefined : `unknown part '${part}'. Available parts: ${names.join(', ')}`;
}

function problemOfCommand(name: string): string | undefined {
  return Object.hasOwn(commandsIn('checkout'), name) ? undefined : `there is no command '${name}' in cli/commands.ts`;
}

function isKnown(info: string): boolean {
  return (LANGUAGES as readonly string[]).includes(info.trim().split(/\s/)[0]!);
}
