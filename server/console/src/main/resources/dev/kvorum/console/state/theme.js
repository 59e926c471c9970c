import { Store } from './store.js';

const THEME_ITEM = 'kvorum.theme';
const prefersDark = matchMedia('(prefers-color-scheme: dark)');
const systemTheme = () => (prefersDark.matches ? 'dark' : 'light');

export const theme = new Store('light');

function applyTheme() {
  const chosen = localStorage.getItem(THEME_ITEM) ?? systemTheme();
  document.documentElement.setAttribute('data-theme', chosen);
  theme.set(chosen);
}

/** After a switch back to the system's theme, the console follows the system again. */
export function toggleTheme() {
  const next = theme.value === 'dark' ? 'light' : 'dark';
  if (next === systemTheme()) {
    localStorage.removeItem(THEME_ITEM);
  } else {
    localStorage.setItem(THEME_ITEM, next);
  }
  applyTheme();
}

prefersDark.addEventListener('change', applyTheme);
window.addEventListener('storage', applyTheme);
applyTheme();
