/** How a text differs between the terminal and the dashboard, and between languages. */

/** The terms and formats of one reader. */
export interface Style {
  /** `dashboard` is English too, and falls back to `en`. */
  readonly variant: 'en' | 'dashboard' | 'zh';
  readonly record: 'record' | 'message';
  readonly bytes: (bytes: number) => string;
  readonly span: (ms: number) => string;
}

export interface Translations<Text> {
  readonly en: Text;
  readonly dashboard?: Text;
  readonly zh: Text;
}

export type AdviceText<Fields> = Translations<string | ((advice: Fields) => string)>;

/** Declares the fields that a piece of advice has besides its `action`. */
export const adviceWith = <Fields>(text: AdviceText<Fields>): AdviceText<Fields> => text;
