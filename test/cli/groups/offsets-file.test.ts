/** Reads the file of `consumer-groups --reset-offsets --from-file` as tools and spreadsheets write it. */
import { describe, expect, it } from 'vitest';
import { readOffsetsFile } from '../../../src/cli/groups/offsets-file.ts';
import { commandContext } from '../../support/run-tool.ts';

function offsets(content: string | Buffer, mode: 'default' | 'strict' = 'default') {
  const files = { 'offsets.csv': content };
  const context = commandContext({ mode, files });
  return readOffsetsFile(context, 'offsets.csv', ['ledger', 'other']);
}

const INVOICES = [
  { group: 'ledger', topic: 'invoices', partition: 0, offset: 3 },
  { group: 'ledger', topic: 'invoices', partition: 1, offset: 0 },
];

describe('readOffsetsFile', () => {
  it.each(['default', 'strict'] as const)('reads quoted and unquoted fields (%s)', async (mode) => {
    expect(await offsets('"invoices",0,3\n"invoices",1,0\n', mode)).toEqual(INVOICES);
    expect(await offsets('invoices,0,3\r\ninvoices,1,0', mode)).toEqual(INVOICES);
    expect(await offsets('\uFEFF"ledger","invoices","0","3"\n"ledger","invoices","1","0"\n', mode)).toEqual(INVOICES);
  });

  it('reads spreadsheet exports', async () => {
    expect(await offsets('invoices;0;3\r\ninvoices;1;0\r\n;;\r\n')).toEqual(INVOICES);
    expect(await offsets('invoices,0,3,\ninvoices,1,0,\n')).toEqual(INVOICES);
    expect(await offsets(Buffer.from('\uFEFFinvoices\t0\t3\r\ninvoices\t1\t0\r\n', 'utf16le'))).toEqual(INVOICES);
  });

  it.each([
    'Topic,Partition,Offset\ninvoices,0,3\ninvoices,1,0\n',
    'group,topic,partition,new_offset\nledger,invoices,0,3\nledger,invoices,1,0\n',
    'group,topic,partition,current_offset,log_end_offset,lag\nledger,invoices,0,3,9,6\nledger,invoices,1,0,9,9\n',
  ])('identifies columns by the header row: %s', async (text) => {
    expect(await offsets(text)).toEqual(INVOICES);
  });

  it('rejects an invalid line with its line number', async () => {
    await expect(offsets('invoices,0,3\n\ninvoices,one,0\n')).rejects.toMatchObject({
      message: "line 3 of offsets.csv is invalid: 'invoices,one,0'",
      strictText: "'invoices,one,0' is not a line of offsets",
    });
    await expect(offsets('invoices;0;3\n', 'strict')).rejects.toMatchObject({
      strictText: "'invoices;0;3' is not a line of offsets",
    });
  });

  it.each(['', '\uFEFF', 'topic,partition,offset\n'])('rejects a file without offsets: %j', async (text) => {
    await expect(offsets(text)).rejects.toThrow('offsets.csv contains no offsets');
  });
});
