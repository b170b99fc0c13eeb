/** Gives headings the same anchors as on GitHub, and checks links to anchors. VitePress checks only links to pages. */

export function githubSlug(heading: string): string {
  return heading
    .toLowerCase()
    .replace(/[^\p{L}\p{N}_ -]/gu, '')
    .replaceAll(' ', '-');
}

export class AnchorCheck {
  readonly #base: string;
  readonly #anchors = new Set<string>();
  readonly #links: { readonly page: string; readonly target: string }[] = [];

  constructor(base: string) {
    this.#base = base;
  }

  /** Records the anchors and links of a rendered page, such as `guides/lab.md`. */
  add(page: string, html: string): void {
    const url = new URL(`file://${this.#base}${page.replace(/\.md$/, '.html')}`);
    for (const [, id] of html.matchAll(/ id="([^"]+)"/g)) this.#anchors.add(targetOf(`#${id}`, url));
    for (const [, href] of html.matchAll(/<a [^>]*?href="(?!\w+:)([^"#]*#[^"]+)"/g)) {
      this.#links.push({ page, target: targetOf(href, url) });
    }
  }

  verify(): void {
    const broken = this.#links.filter(({ target }) => !this.#anchors.has(target));
    if (broken.length === 0) return;
    throw new Error(broken.map(({ page, target }) => `${page} links to the missing anchor ${target}`).join('\n'));
  }
}

function targetOf(href: string, page: URL): string {
  const { pathname, hash } = new URL(href, page);
  return pathname.replace(/index\.html$/, '') + hash;
}
