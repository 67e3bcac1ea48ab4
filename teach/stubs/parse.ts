import { Project, type SourceFile } from 'ts-morph';

const project = new Project({
  useInMemoryFileSystem: true,
  skipLoadingLibFiles: true,
  skipFileDependencyResolution: true,
});

/**
 * Parses `text` into a syntax tree. The tree has no type information, because no other file is read. The next call may
 * invalidate it.
 */
export function parse(text: string, role: 'reference' | 'draft' | 'stub'): SourceFile {
  return project.createSourceFile(`/${role}.ts`, text, { overwrite: true });
}
