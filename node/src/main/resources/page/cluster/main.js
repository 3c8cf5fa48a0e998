import {dialogView} from '../parts/dialog.js';
import {html, nothing} from '../parts/html.js';
import {mark} from '../parts/icons.js';
import {noticeView} from '../parts/notice.js';
import {change, show, state} from '../parts/state.js';
import {accountsView, loadAccounts} from './accounts.js';
import {ask, forgetToken, keepToken, keptToken, seek} from './api.js';
import {WORDS} from './command.js';
import {domainsView, loadDomains} from './domains.js';
import {loadMetrics, metricsView} from './metrics.js';
import {troubles} from './health.js';
import {nodesView} from './nodes.js';
import {loadQueue, queueView} from './queue.js';
import {loadTrace, traceView} from './trace.js';

/** What there is to see: its name, its view, what it loads again and again. */
const ROOMS = {
  nodes: {name: 'Nodes', view: nodesView, load: async () => {}},
  queue: {name: 'Queue', view: queueView, load: loadQueue},
  trace: {name: 'Trace', view: traceView, load: loadTrace},
  accounts: {name: 'Accounts', view: accountsView, load: loadAccounts},
  domains: {name: 'Domains', view: domainsView, load: loadDomains},
  metrics: {name: 'Metrics', view: metricsView, load: loadMetrics},
};

const PAUSE = 3000;

const room = () => /** @type {keyof typeof ROOMS} */ (Object.hasOwn(ROOMS, location.hash.slice(2).split('/')[0]) ? location.hash.slice(2).split('/')[0] : 'nodes');

let next = 0;

/** Loads what is seen, and again after a while, as long as anybody looks. */
async function follow() {
  clearTimeout(next);
  if (!state.token || document.hidden) {
    return;
  }
  try {
    if (state.node) {
      await seek();
    }
    const [status] = await Promise.all([ask('GET /v1/status'), ROOMS[room()].load()]);
    change({status, silence: '', heardAt: new Date().toLocaleTimeString('en-GB')});
  } catch (refusal) {
    change({silence: /** @type {Error} */ (refusal).message});
  }
  clearTimeout(next);
  next = setTimeout(follow, PAUSE);
}

async function enter(/** @type {SubmitEvent} */ event) {
  event.preventDefault();
  const form = /** @type {HTMLFormElement} */ (event.target);
  keepToken(String(new FormData(form).get('token')).trim());
  await follow();
}

const door = () => html`<main class="door">
  <form @submit=${enter}>
    <h1 class="mark">${mark} Staffetta</h1>
    <label>Admin token<input name="token" type="password" autocomplete="current-password" required autofocus>
      <small>Find it in the <code>admin-token</code> file in the cluster's data directory.</small></label>
    ${state.silence ? html`<p class="wrong" role="alert">${state.silence}</p>` : ''}
    <button class="first">Log in</button>
  </form>
</main>`;

function house() {
  const here = room();
  const wrong = state.status ? troubles(state.status) : [];
  return html`
    <header class="top">
      <a class="mark" href="#/nodes">${mark} <span>Staffetta</span></a>
      <nav aria-label="Sections">${Object.entries(ROOMS).map(
        ([key, each]) => html`<a href="#/${key}" aria-current=${key === here ? 'page' : nothing}>${each.name}</a>`)}</nav>
      <span class="pill ${state.silence || state.node || wrong.length ? 'bad' : 'good'}">${state.silence ? 'unreachable' : state.node || wrong.length ? 'needs attention' : 'healthy'}</span>
      <button class="plain" @click=${forgetToken}>Log out</button>
    </header>
    <main class="room">
      ${state.silence ? html`<p class="card wrong" role="alert">${state.silence}; retrying every few seconds.
        ${state.status ? `Showing data as of ${state.heardAt}. ` : ''}Meanwhile, you can use the admin console of another node.</p>`
        : state.node ? html`<p class="card" role="status">The node at ${location.host} is not responding. Now using ${new URL(state.node).host} for data and commands.</p>` : ''}
      ${state.status ? ROOMS[here].view(state) : html`<p class="soft">…</p>`}
    </main>`;
}

change({token: keptToken(), node: '', status: null, silence: '', question: null, notice: null});
show((all) => html`<div class="stage">${all.token ? house() : door()}</div>${dialogView(WORDS)}${noticeView(all.notice)}`);
addEventListener('hashchange', follow);
addEventListener('changed', follow);
document.addEventListener('visibilitychange', follow);
follow();
