import { expect, it } from 'vitest';
import { LESSONS } from '../../../../src/addons/lab/lessons/catalog.ts';
import type { LessonText } from '../../../../src/addons/lab/lessons/lesson-types.ts';

function textsOf(value: unknown): LessonText[] {
  if (typeof value !== 'object' || value === null) return [];
  return 'zh' in value ? [value as LessonText] : Object.values(value).flatMap(textsOf);
}

it.each(LESSONS)('$id has the same code, records and facts in both languages', (lesson) => {
  const marked = (text: string) => new Set(text.match(/`[^`]+`|\*\*[^*]+\*\*|\{[^}]+\}/g));
  for (const { en, zh } of textsOf(lesson)) {
    expect(marked(zh), en).toEqual(marked(en));
    if (/[a-z]{2}/.test(en.replace(/`[^`]+`/g, ''))) expect(zh).toMatch(/\p{Script=Han}/u);
  }
});
