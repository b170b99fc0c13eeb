/** Reads the XML documents of S3 and STS. */
import { parseXml, XmlElement } from '@rgrove/parse-xml';

export type Xml = XmlElement;

/** Returns the root element, or undefined if the text is not a complete document. */
export function xmlOf(text: string): Xml | undefined {
  try {
    // S3 sends white space before the declaration to keep a slow request alive.
    return parseXml(text.trimStart()).root ?? undefined;
  } catch {
    return undefined;
  }
}

export function childrenOf(parent: Xml | undefined, name: string): Xml[] {
  return parent?.children.filter((child): child is Xml => child instanceof XmlElement && child.name === name) ?? [];
}

/** Returns the text of the first element at this path below `parent`. */
export function textOf(parent: Xml | undefined, ...path: readonly string[]): string | undefined {
  return path.reduce((element, name) => childrenOf(element, name)[0], parent)?.text;
}
