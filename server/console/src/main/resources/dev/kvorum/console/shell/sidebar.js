import { iconButton } from '../components/controls.js';
import { ask } from '../components/dialog.js';
import { a, div, header, img, nav, p, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { statusDot } from '../components/layout.js';
import { nameText } from '../components/names.js';
import { formatKeyCount } from '../data/format.js';
import { drafts } from '../editor/drafts.js';
import { t } from '../language/language.js';
import { languageSwitch } from '../language/switch.js';
import { useAccess } from '../state/access.js';
import { healthOf, ownMember, useReport } from '../state/cluster.js';
import { pageUrl } from '../state/route.js';
import { useStore } from '../state/store.js';
import { theme, toggleTheme } from '../state/theme.js';
import { PAGES } from './pages.js';

/** @param {() => void} signOut */
function confirmSignOut(signOut) {
  const count = drafts.value.size;
  if (count === 0) {
    signOut();
    return;
  }
  const onSubmit = () => {
    drafts.set(new Map());
    signOut();
  };
  ask(
    { title: t('Sign out?'), action: t('Sign out'), destroys: true, onSubmit },
    p('', t('Your unsaved changes to {0} will be lost.', formatKeyCount(count))),
  );
}

/** @param {{ page: string, onSignIn?: () => void, onSignOut?: () => void }} props */
export function Sidebar({ page, onSignIn, onSignOut }) {
  const { user, hasAuth } = useAccess();
  const report = useReport();
  const health = healthOf(report);
  const themeTitle = useStore(theme) === 'dark' ? t('Switch to the light theme') : t('Switch to the dark theme');
  const links = PAGES.map((item) =>
    a({ href: pageUrl(item.path), 'aria-current': item.path === page && 'page' }, icon(item.icon), item.title),
  );
  return header(
    'sidebar',
    div('brand', img({ src: 'logo.svg', alt: '', width: 26, height: 26 }), span('grow', 'Kvorum'), languageSwitch()),
    nav({ 'aria-label': t('Pages') }, links),
    a(
      { class: 'connection', href: pageUrl('') },
      statusDot(health.tone, health.text),
      span('muted small clip', t('Served by {0}', ownMember(report.data)?.name ?? location.host)),
    ),
    div(
      'account',
      span('grow clip muted', hasAuth ? nameText(user) : t('Authentication off')),
      iconButton('theme', themeTitle, toggleTheme),
      onSignIn && iconButton('user', t('Sign in with a password'), () => confirmSignOut(onSignIn)),
      onSignOut && iconButton('leave', t('Sign out'), () => confirmSignOut(onSignOut)),
    ),
  );
}
