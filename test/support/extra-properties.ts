import process from 'node:process';

/** Properties for every node of the conformance tests and drills, such as `KTS_TEST_PROPERTIES='kts.zero.copy=false'`. */
export const EXTRA_PROPERTIES: Readonly<Record<string, string>> = Object.fromEntries(
  (process.env['KTS_TEST_PROPERTIES']?.match(/\S+/g) ?? []).map((pair) => pair.split('=')),
);
