/** Chooses between the light and the dark theme. The system's preference applies until the user switches. */

const systemDark = matchMedia('(prefers-color-scheme: dark)');

function applyTheme(): void {
  const theme = localStorage.getItem('kts-theme') ?? (systemDark.matches ? 'dark' : 'light');
  document.documentElement.dataset['theme'] = theme;
  // Charts are drawn on a canvas, which does not follow the style sheet.
  dispatchEvent(new Event('themechange'));
}

export function switchTheme(): void {
  localStorage.setItem('kts-theme', document.documentElement.dataset['theme'] === 'dark' ? 'light' : 'dark');
  applyTheme();
}

systemDark.addEventListener('change', applyTheme);
applyTheme();
