/** Derives the sidebars from the manual's index pages, which test/tidy keeps complete. */
import fs from 'node:fs';
import path from 'node:path';
import type { DefaultTheme } from 'vitepress';
import { DOCS } from './links.ts';

type Item = DefaultTheme.SidebarItem;

export function sidebars(): DefaultTheme.SidebarMulti {
  const manual = groupsBySection('README.md');
  // Among prefixes of the same depth, VitePress takes the first that matches.
  return {
    '/reference/commands': groupsByRow('reference/commands.md'),
    '/reference/': [...manual.filter(({ text }) => text === 'Reference'), ...groupsByRow('README.md')],
    '/': manual,
  };
}

/** Returns a group for each section, with the pages that start its table rows and numbered items. */
function groupsBySection(index: string): Item[] {
  const [, ...sections] = read(index).split(/^## /m);
  const groups = sections.map((section) => ({
    text: section.split('\n', 1)[0],
    items: itemsOf(section.match(/^(?:\| |\d+\. )\[.*?\)/gm)?.join() ?? '', index),
  }));
  return collapse(groups, index);
}

/** Returns a group for each row of the table whose first column is Group. */
function groupsByRow(index: string): Item[] {
  const table = /^\| Group \|.*\n.*\n((?:\|.*\n)+)/m.exec(read(index))?.[1] ?? '';
  const rows = table.matchAll(/^\| (.*?) \|(.*)/gm);
  const groups = Array.from(rows, ([, text, links]) => ({ text, items: itemsOf(links, index) }));
  return collapse(groups, index);
}

function collapse(groups: Item[], index: string): Item[] {
  const filled = groups.filter(({ items }) => items?.length);
  if (filled.length === 0) throw new Error(`docs/${index} has no list of pages from which to derive a sidebar`);
  return filled.map((group, position) => ({ ...group, collapsed: position > 0 }));
}

function itemsOf(markdown: string, index: string): Item[] {
  return Array.from(markdown.matchAll(/\[([^\]]+)\]\(([^)#]+)\.md\)/g), ([, text, target]) => ({
    text: text.replaceAll('`', ''),
    link: path.posix.join('/', path.posix.dirname(index), target),
  }));
}

function read(page: string): string {
  return fs.readFileSync(path.join(DOCS, page), 'utf8');
}
