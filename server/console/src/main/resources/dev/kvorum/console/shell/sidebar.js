import { iconButton } from '../components/controls.js';
import { ask } from '../components/dialog.js';
import { a, div, header, img, nav, p, span } from '../components/elements.js';
import { icon } from '../components/icon.js';
import { statusDot } from '../components/layout.js';
import { nameText } from '../components/names.js';
import { plural } from '../data/format.js';
import { drafts } from '../keys/drafts.js';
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
    { title: 'Sign out?', action: 'Sign out', destroys: true, onSubmit },
    p('', `Your unsaved changes to ${plural(count, 'key')} will be lost.`),
  );
}

/** @param {{ page: string, onSignIn?: () => void, onSignOut?: () => void }} props */
export function Sidebar({ page, onSignIn, onSignOut }) {
  const { user, hasAuth } = useAccess();
  const report = useReport();
  const health = healthOf(report);
  const otherTheme = useStore(theme) === 'dark' ? 'light' : 'dark';
  const links = PAGES.map((item) =>
    a({ href: pageUrl(item.path), 'aria-current': item.path === page && 'page' }, icon(item.icon), item.title),
  );
  return header(
    'sidebar',
    div('brand', img({ src: 'logo.svg', alt: '', width: 26, height: 26 }), 'Kvorum'),
    nav({ 'aria-label': 'Pages' }, links),
    a(
      { class: 'connection', href: pageUrl('') },
      statusDot(health.tone, health.text),
      span('muted small clip', `Served by ${ownMember(report.data)?.name ?? location.host}`),
    ),
    div(
      'account',
      span('grow clip muted', hasAuth ? nameText(user) : 'Authentication off'),
      iconButton('theme', `Switch to the ${otherTheme} theme`, toggleTheme),
      onSignIn && iconButton('user', 'Sign in with a password', () => confirmSignOut(onSignIn)),
      onSignOut && iconButton('leave', 'Sign out', () => confirmSignOut(onSignOut)),
    ),
  );
}
