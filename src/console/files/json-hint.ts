/** What people save in place of JSON, by what stands where a text stops being JSON. */

const BOTH_PLANS = 'Proposed partition reassignment configuration';

/** The way out of a fault at `at`; undefined where the place says enough. */
export function jsonHint(text: string, at: number): string | undefined {
  if (text.includes(BOTH_PLANS)) return `the plan is only what stands below '${BOTH_PLANS}'`;
  const found = text.charAt(at);
  if (/[“”„‟«»]/.test(found)) return `${found} comes from a word processor; JSON has plain quotation marks: "`;
  if (found === "'") return 'JSON has double quotation marks: "';
  if (/[}\]]/.test(found) && text.slice(0, at).trimEnd().endsWith(','))
    return `there is a comma too many before the ${found}`;
  if (/[/#]/.test(found)) return 'JSON has no comments';
  if (found === '`') return 'lines of ``` do not belong to it';
  return text.trim() !== '' && text.slice(at).trim() === '' ? 'its end is missing' : undefined;
}
