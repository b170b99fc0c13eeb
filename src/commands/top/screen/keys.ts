/** Splits the input of a terminal into keys and pasted text, and edits a line of input. */

/** An escape sequence, or one character. */
const KEY = /\u001b\[[\d;]*[~A-Za-z]|\u001bO[A-Z]|./gsu;

const NAMES: Readonly<Record<string, string>> = {
  ...{ A: 'up', B: 'down', C: 'right', D: 'left', H: 'home', F: 'end' },
  ...{ '1~': 'home', '7~': 'home', '4~': 'end', '8~': 'end', '5~': 'pageup', '6~': 'pagedown' },
  ...{ '\r': 'enter', '\n': 'enter', '\t': 'tab', '\u001b': 'esc', '\u007f': 'backspace', '\b': 'backspace' },
  ...{ '\u0002': 'pageup', '\u0006': 'pagedown', '\u0003': 'ctrl-c', '\u0004': 'ctrl-d' },
  ...{ '\u000c': 'ctrl-l', '\u0015': 'ctrl-u', '\u0017': 'ctrl-w', '\u0019': 'ctrl-y', '\u001a': 'ctrl-z' },
};

const PASTE_START = '\u001b[200~';
const PASTE_END = '\u001b[201~';
const CTRL_C = '\u0003';

export interface Paste {
  /** The pasted text on one line. */
  readonly pasted: string;
}

const oneLine = (text: string): string => (text.match(/\P{Cc}+/gu) ?? []).join(' ');

export class InputSplitter {
  /** The beginning of a paste whose end has not arrived. */
  #unfinished = '';

  /** Returns the keys and the complete pastes, in order. */
  split(input: string): (string | Paste)[] {
    // The user must be able to quit if the end never arrives.
    const [typed = '', ...pastes] = (input === CTRL_C ? input : this.#unfinished + input).split(PASTE_START);
    this.#unfinished = '';
    const inputs: (string | Paste)[][] = [keysOf(typed)];
    for (const text of pastes) {
      const end = text.indexOf(PASTE_END);
      if (end < 0) this.#unfinished = PASTE_START + text;
      else inputs.push([{ pasted: oneLine(text.slice(0, end)) }], keysOf(text.slice(end + PASTE_END.length)));
    }
    return inputs.flat();
  }
}

/** Returns a printable character as it is, and any other key by its name. Unknown keys are dropped. */
function keysOf(input: string): string[] {
  return (input.match(KEY) ?? []).flatMap((key) => {
    if (!/^\p{Cc}/u.test(key)) return key;
    return NAMES[key.length > 1 ? key.slice(2) : key] ?? [];
  });
}

/** Returns the text of a prompt after a key. */
export function editedLine(text: string, key: string): string {
  if (key === 'backspace') return text.replace(/.$/su, '');
  if (key === 'ctrl-u') return '';
  if (key === 'ctrl-w') return text.replace(/\S*\s*$/, '');
  return [...key].length === 1 ? text + key : text;
}
