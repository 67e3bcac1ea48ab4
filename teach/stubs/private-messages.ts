/** Students choose their own messages, unless the solution hands out its type of messages. */
import { Node, type SourceFile, SyntaxKind } from 'ts-morph';

import { isGiven } from './doc-comment';
import { parse } from './parse';

const MODULE_OF_NODE = /^(?:typekv\/|#)kit\/node(?:\.[jt]s)?$|^typekv\/lab$/;

/**
 * Replaces `Node<Message>` with `Node` if `Message` is private. Each line keeps its number.
 *
 * @param isPrivateModule whether students do not get the module that an import names
 */
export function withoutPrivateMessages(text: string, isPrivateModule: (name: string) => boolean): string {
  const file = parse(text, 'reference');
  const [namesOfNode, hidden] = [localNamesOfNode(file), privateNames(file, isPrivateModule)];
  const isPrivate = (node: Node): boolean => {
    if (Node.isImportTypeNode(node)) return isPrivateModule(node.getArgument().getText().slice(1, -1));
    return Node.isIdentifier(node) && hidden.includes(node.getText()) && !Node.isPropertySignature(node.getParent());
  };
  const uses = file
    .getDescendants()
    .filter((node) => Node.isTypeReference(node) || Node.isExpressionWithTypeArguments(node))
    .filter((type) => namesOfNode.includes(type.getFirstChild()!.getText()) && !type.getFirstAncestor(isGiven))
    .filter((type) => type.getTypeArguments().some((each) => [each, ...each.getDescendants()].some(isPrivate)));
  return uses.reduceRight((rest, type) => {
    const [begin, end] = [type.getFirstChild()!.getEnd(), type.getEnd()];
    return rest.slice(0, begin) + text.slice(begin, end).replace(/[^\n]/g, '') + rest.slice(end);
  }, text);
}

/** Whether a file hands out a declaration with the tag `@given`. */
export function hasGivenDeclaration(text: string): boolean {
  return parse(text, 'draft').getStatements().some(isGiven);
}

function localNamesOfNode(file: SourceFile): string[] {
  return file
    .getImportDeclarations()
    .filter((declaration) => MODULE_OF_NODE.test(declaration.getModuleSpecifierValue()))
    .flatMap((declaration) => {
      const namespace = declaration.getNamespaceImport();
      if (namespace !== undefined) return `${namespace.getText()}.Node`;
      const specifiers = declaration.getNamedImports().filter((each) => each.getName() === 'Node');
      return specifiers.map((each) => each.getAliasNode()?.getText() ?? 'Node');
    });
}

/** The names at the top level of a file that its stub should not have. */
function privateNames(file: SourceFile, isPrivateModule: (name: string) => boolean): string[] {
  return file.getStatements().flatMap((statement) => {
    if (Node.isImportDeclaration(statement)) {
      const names = statement.getImportClause()?.getDescendantsOfKind(SyntaxKind.Identifier) ?? [];
      return isPrivateModule(statement.getModuleSpecifierValue()) ? names.map((name) => name.getText()) : [];
    }
    if (isGiven(statement)) return [];
    if (Node.isVariableStatement(statement)) return statement.getDeclarations().map((each) => each.getName());
    const isExported = Node.isExportable(statement) && statement.hasExportKeyword();
    return Node.hasName(statement) && !isExported ? statement.getName() : [];
  });
}
