import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { afterAll, expect, it, vi } from 'vitest';
import { openDatabase } from '../../../../src/addons/dashboard/server/database.ts';
import { openStorage } from '../../../../src/addons/dashboard/server/storage.ts';
import { nodeRuntime } from '../../../../src/runtime/node/node-runtime.ts';

const folder = mkdtempSync(join(tmpdir(), 'kts-database-'));
afterAll(() => rmSync(folder, { recursive: true }));

const CREATE = 'CREATE TABLE notes (text); INSERT INTO notes VALUES (1)';

function migrated(name: string, steps: string[]): unknown[] {
  return openDatabase(nodeRuntime.files, join(folder, name), (database) => {
    database.migrate('notes', steps);
    const rows = database.all('SELECT * FROM notes');
    database.close();
    return rows;
  });
}

it('creates a private file, applies each migration once and rolls back a failed one', () => {
  migrated('new/a.db', [CREATE]);
  expect(statSync(join(folder, 'new/a.db')).mode & 0o777).toBe(0o600);
  expect(() => migrated('new/a.db', [CREATE, 'DELETE FROM notes; invalid'])).toThrow('syntax error');
  expect(migrated('new/a.db', [CREATE, 'ALTER TABLE notes ADD tag'])).toEqual([{ text: 1, tag: null }]);
  expect(() => migrated('new/a.db', [CREATE])).toThrow('written by a newer version');
});

it('keeps the file of a dashboard that has started at the same time', () => {
  migrated('race.db', [CREATE]);
  const path = join(folder, 'race.db');
  using _ = vi.spyOn(nodeRuntime.files, 'statSync').mockReturnValueOnce(null);
  const database = openDatabase(nodeRuntime.files, path, (opened) => opened);
  expect(database.all('SELECT * FROM notes')).toEqual([{ text: 1 }]);
  database.close();
});

it('leaves the files of other programs unchanged', () => {
  writeFileSync(join(folder, 'text'), 'some text');
  expect(() => migrated('text', [])).toThrow('not a database');
  expect(readFileSync(join(folder, 'text'), 'utf8')).toBe('some text');
  const other = new DatabaseSync(join(folder, 'other.db'));
  other.exec(CREATE);
  other.close();
  expect(() => migrated('other.db', [])).toThrow('another program');
});

it('lets only one dashboard use a file', () => {
  const [dataFile, lines] = [join(folder, 'shared.db'), [] as string[]];
  const open = (isDataFileOptional: boolean) =>
    openStorage(nodeRuntime, { dataFile, isDataFileOptional }, (line) => lines.push(line));
  const first = open(false);
  expect(() => open(false)).toThrow('another dashboard is using it');
  const second = open(true);
  expect([second.database.isPersistent, lines]).toEqual([false, [expect.stringContaining('will not be saved')]]);
  first.close();
  second.close();
});
