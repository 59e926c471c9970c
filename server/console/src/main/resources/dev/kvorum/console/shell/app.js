import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call, hasToken, sessionExpired, setToken } from '../client/gateway.js';
import { closeDialog } from '../components/dialog.js';
import { main } from '../components/elements.js';
import { whenLoaded } from '../components/states.js';
import { AccessContext } from '../state/access.js';
import { useQuery } from '../state/query.js';
import { useStore } from '../state/store.js';
import { Shell } from './shell.js';
import { SignIn } from './sign-in.js';

/** Shows the log-in or the pages, depending on who the member says the user is. */
export function App() {
  const isExpired = useStore(sessionExpired);
  const [session, setSession] = useState(0);
  const query = useQuery(() => call('inspect/access', {}), [session, isExpired], 10_000);

  /** @param {string} token */
  function changeSession(token) {
    setToken(token);
    sessionExpired.set(false);
    closeDialog();
    setSession(session + 1);
  }

  const access = query.data;
  if (!access) {
    return main(
      'centered',
      whenLoaded(query, () => null),
    );
  }
  if (access.auth_enabled && !access.user) {
    return h(SignIn, { isExpired, onToken: changeSession });
  }
  const onSignOut = hasToken() ? () => changeSession('') : undefined;
  return h(AccessContext.Provider, { value: access }, h(Shell, { key: access.user, onSignOut }));
}
