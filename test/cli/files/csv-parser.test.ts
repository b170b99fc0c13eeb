/** Parsing CSV as programs and spreadsheets write it. */
import { describe, expect, it } from 'vitest';
import { csvLine } from '../../../src/base/csv.ts';
import { parseCsv } from '../../../src/cli/files/csv-parser.ts';

const cells = (text: string, only?: ',') => parseCsv(text, only).map((row) => row.cells);

describe('CSV rows', () => {
  it.each([
    ['plain', 'a,0,3\nb,1,0\n'],
    ['all in quotation marks', '"a","0","3"\r\n"b","1","0"\r\n'],
    ['texts in quotation marks', '"a",0,3\n"b",1,0'],
    ['with semicolons', 'a;0;3\nb;1;0\n'],
    ['with tabs', 'a\t0\t3\r\nb\t1\t0\r\n'],
    ["with Excel's first line", 'sep=;\r\na;0;3\r\nb;1;0\r\n'],
    ['with blanks around cells', ' a , "0" ,3 \nb\t,1,0'],
    ['with empty rows', '\n,,\na,0,3\n\n  \nb,1,0\n,,\n'],
    ['with the line ends of old Macs', 'a,0,3\rb,1,0\r'],
  ])('are the same %s', (_, text) => {
    expect(cells(text)).toEqual([
      ['a', '0', '3'],
      ['b', '1', '0'],
    ]);
  });

  it('survive a round trip', () => {
    const row = ['a "b"', 'x,y;z', 'one\ntwo', '', 'ü'];
    expect(cells(`${csvLine(row)}end,,,,\n`)).toEqual([row, ['end', '', '', '', '']]);
  });

  it('record the line on which they start', () => {
    expect(parseCsv('\n"a\nb",1\n\nc,2').map((row) => row.line)).toEqual([2, 5]);
  });

  it('are split only at commas if that is the only allowed separator', () => {
    expect(cells('a;0;5\n"b;c",1\n', ',')).toEqual([['a;0;5'], ['b;c', '1']]);
  });

  it.each(['"open,1', 'a "b" c,1', '"a"b,1'])('keep quotes that do not enclose a cell: %s', (line) => {
    expect(cells(line)).toEqual([[line.slice(0, -2), '1']]);
  });

  it.each(['', '\n', ' \r\n,\n'])('are absent in %j', (text) => {
    expect(cells(text)).toEqual([]);
  });
});
