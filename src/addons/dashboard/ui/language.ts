/** Chooses between English and Chinese. The choice is fixed while a page is open, so changing it reloads the page. */

const stored = localStorage.getItem('kts-language') ?? navigator.language;
export const language: 'en' | 'zh' = stored.startsWith('zh') ? 'zh' : 'en';
export const locale = language === 'zh' ? 'zh-CN' : 'en-US';

export function switchLanguage(): void {
  localStorage.setItem('kts-language', language === 'zh' ? 'en' : 'zh');
  location.reload();
}

/** Returns the strings of the current language. A missing translation is a compile error. */
export function defineStrings<Strings>(strings: { en: Strings; zh: NoInfer<Strings> }): Strings {
  return strings[language];
}
