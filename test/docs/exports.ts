// What the package exports, as the TypeScript compiler sees it: each name with its comment, its
// example and, for objects, its members. The API pages are made from this.

import { join, relative } from 'node:path'
import {
  type ClassDeclaration,
  type FunctionDeclaration,
  type FunctionTypeNode,
  type InterfaceDeclaration,
  type MethodDeclaration,
  type Node,
  type PropertySignatureDeclaration,
  SyntaxKind,
  type TypeAliasDeclaration,
  type TypeLiteralNode,
  type TypeNode,
  type UnionTypeNode,
} from 'typescript/ast'
import type { Checker, Project, Symbol as TypeSymbol } from 'typescript/sync'
import { withProject } from './compiler.ts'
import { root } from './pages.ts'

export interface Export {
  readonly name: string
  /** The file in src that declares it. */
  readonly file: string
  readonly kind: 'function' | 'class' | 'interface' | 'type' | 'value'
  /** The comment as one paragraph; an object with examples keeps its paragraphs. */
  readonly description: string
  /** Code of the tag `@example`, empty if there is none. */
  readonly example: string
  /** A function's parameters and result, the text of a type, or what an object extends. */
  readonly text: string
  readonly members: readonly Member[]
  /** The alternatives of a union, each with the comment before it. */
  readonly union: readonly { readonly text: string; readonly comment: string }[]
}

export interface Member {
  readonly name: string
  readonly isMethod: boolean
  readonly description: string
  readonly example: string
  /** `get(key: string): T`, or the type of a property. */
  readonly text: string
}

/** The exports of modules below src, by the module's path. */
export function readExports<Path extends string>(
  paths: readonly Path[],
): Readonly<Record<Path, readonly Export[]>> {
  const entries = [...new Set(paths.map(configOf))].flatMap((config) =>
    withProject(config, (project) =>
      paths
        .filter((path) => configOf(path) === config)
        .map((path) => [path, exportsOf(project, path)]),
    ),
  )
  return Object.fromEntries(entries)
}

/** The core and the simulator are projects of their own. */
const configOf = (path: string) =>
  join(root, 'src', /^(core|sim)\//.exec(path)?.[0] ?? '', 'tsconfig.json')

const ALIAS = 1 << 21

function exportsOf({ program, checker, ...rest }: Project, path: string): readonly Export[] {
  const file = program.getSourceFile(join(root, 'src', path))
  const module = file && checker.getSymbolAtLocation(file)
  if (module === undefined) throw new Error(`src/${path} exports nothing`)
  const project = { program, checker, ...rest } as Project
  return checker
    .getExportsOfModule(module)
    .map((one) => {
      const declared = (one.flags & ALIAS) === 0 ? one : checker.getAliasedSymbol(one)
      return { ...exportOf(project, declared), name: String(one.name) }
    })
    .toSorted((one, other) => (one.name < other.name ? -1 : 1))
}

function exportOf(project: Project, symbol: TypeSymbol): Export {
  const node = symbol.declarations[0]?.resolve(project)
  if (node === undefined) throw new Error(`${symbol.name} has no declaration`)
  const shape = shapeOf(project, node)
  const words = wordsOf(project.checker, symbol)
  const hasSection = shape.members.some(({ example }) => example !== '')
  const text = project.checker.getDocumentationCommentOfSymbol(symbol).trim()
  const description = hasSection
    ? text
        .split(/\n\s*\n/)
        .map(paragraph)
        .join('\n\n')
    : words.description
  const file = relative(join(root, 'src'), node.getSourceFile().fileName).replaceAll('\\', '/')
  return { name: String(symbol.name), file, ...words, description, ...shape }
}

function wordsOf(checker: Checker, symbol: TypeSymbol): Pick<Export, 'description' | 'example'> {
  const tags = checker.getJsDocTagsOfSymbol(symbol)
  return {
    description: paragraph(checker.getDocumentationCommentOfSymbol(symbol)),
    example: tags.find(({ name }) => name === 'example')?.text ?? '',
  }
}

function shapeOf(
  { checker }: Project,
  node: Node,
): Pick<Export, 'kind' | 'text' | 'members' | 'union'> {
  const none = { text: '', members: [], union: [] }
  switch (node.kind) {
    case SyntaxKind.FunctionDeclaration:
      return { ...none, kind: 'function', text: headOf(node as FunctionDeclaration) }
    case SyntaxKind.ClassDeclaration:
    case SyntaxKind.InterfaceDeclaration: {
      const { members, heritageClauses = [] } = node as ClassDeclaration | InterfaceDeclaration
      const kind = node.kind === SyntaxKind.ClassDeclaration ? 'class' : 'interface'
      const text = oneLine(heritageClauses.map((clause) => clause.getText()).join(' '))
      return { ...none, kind, text, members: members.flatMap((one) => memberOf(checker, one)) }
    }
    case SyntaxKind.TypeAliasDeclaration: {
      const { type } = node as TypeAliasDeclaration
      return { ...none, kind: 'type', text: oneLine(type.getText()), union: unionOf(type) }
    }
    default:
      return { ...none, kind: 'value' }
  }
}

/** The public members of an object that have a name, without the constructor. */
function memberOf(checker: Checker, node: Node): readonly Member[] {
  const { name, type } = node as PropertySignatureDeclaration
  const symbol = name?.kind === SyntaxKind.Identifier && checker.getSymbolAtLocation(name)
  if (!symbol || node.kind === SyntaxKind.Constructor) return []
  const words = { name: String(symbol.name), ...wordsOf(checker, symbol) }
  if (node.kind === SyntaxKind.MethodDeclaration || node.kind === SyntaxKind.MethodSignature) {
    return [{ ...words, isMethod: true, text: headOf(node as MethodDeclaration) }]
  }
  const overloads = type?.kind === SyntaxKind.TypeLiteral ? (type as TypeLiteralNode).members : []
  if (overloads[0]?.kind === SyntaxKind.CallSignature) {
    // An overload with a line comment exists for the compiler alone, and the comment says why.
    const shown = overloads.filter((one) => !one.getFullText().trimStart().startsWith('//'))
    const text = shown.map((one) => oneLine(words.name + one.getText())).join('; ')
    return [{ ...words, isMethod: true, text }]
  }
  if (type?.kind !== SyntaxKind.FunctionType) {
    const text = oneLine(type?.getText() ?? '')
    // Of a field that may be left out it goes without saying.
    const isOptional = /^[^:]*\?:/.test(node.getText())
    return [
      { ...words, isMethod: false, text: isOptional ? text.replace(/ \| undefined$/, '') : text },
    ]
  }
  const signature = type as FunctionTypeNode
  const result = signature.type?.getText() ?? ''
  const parameters = signature
    .getText()
    .slice(0, -result.length)
    .replace(/\s*=>\s*$/, '')
  return [{ ...words, isMethod: true, text: oneLine(`${words.name}${parameters}: ${result}`) }]
}

/** `name(parameters): result` of a function with a body. */
function headOf(node: FunctionDeclaration | MethodDeclaration): string {
  const text = node.getText()
  const head = node.body ? text.slice(0, -node.body.getText().length) : text
  return oneLine(head).replace(/^(?:export |async |function )+/, '')
}

function unionOf(type: TypeNode): Export['union'] {
  if (type.kind !== SyntaxKind.UnionType) return []
  const text = type.getSourceFile().text
  const { types } = type as UnionTypeNode
  let endBefore = type.pos
  return types.map((one) => {
    // The comment stands before the bar, between this alternative and the one before it.
    const comment = commentIn(text.slice(endBefore, one.getStart()))
    endBefore = one.end
    return { text: one.getText(), comment }
  })
}

function commentIn(text: string): string {
  const comment = /\/\*\*([\s\S]*?)\*\//.exec(text)?.[1] ?? ''
  return paragraph(comment.replaceAll(/^\s*\* ?/gm, ''))
}

const paragraph = (text: string) => text.replaceAll(/\s+/g, ' ').trim()

/** Code in one line, without parts that readers do not need. */
function oneLine(code: string): string {
  const fields = code.replaceAll(/([^\s{(,;|&])\n\s*(?=(?:readonly )?\w+\??:)/g, '$1; ')
  return paragraph(fields)
    .replaceAll(/\/\*\*.*?\*\/ /g, '')
    .replaceAll(/\breadonly /g, '')
    .replaceAll(/(\?: [^,;)}]+?) \| undefined/g, '$1')
    .replaceAll(/([(<]) /g, '$1')
    .replaceAll(/,? ([)>])/g, '$1')
    .replaceAll(/(^|[(:] ?)\| /g, '$1')
}
