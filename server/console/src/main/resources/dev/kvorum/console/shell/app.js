import { h } from 'preact';
import { useState } from 'preact/hooks';
import { call, hasToken, setToken, signInReason } from '../client/gateway.js';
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
  const reason = useStore(signInReason);
  const [wantsPassword, setWantsPassword] = useState(false);
  const [session, setSession] = useState(0);
  const query = useQuery(() => call('inspect/access', {}), [session, reason], 10_000);

  /** @param {string} token */
  function changeSession(token) {
    setToken(token);
    signInReason.set('');
    setWantsPassword(false);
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
  // Without a token, the user is that of the client certificate. An expired session must not silently become that user.
  if (access.auth_enabled && (!access.user || wantsPassword || reason)) {
    return h(SignIn, { reason, certificateUser: access.user, onToken: changeSession });
  }
  const onSignIn = access.auth_enabled && !hasToken() ? () => setWantsPassword(true) : undefined;
  const onSignOut = access.auth_enabled && hasToken() ? () => changeSession('') : undefined;
  return h(AccessContext.Provider, { value: access }, h(Shell, { key: access.user, onSignIn, onSignOut }));
}
