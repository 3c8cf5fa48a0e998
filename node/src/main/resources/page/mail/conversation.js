import {bytes} from '../parts/amounts.js';
import {guard, html, repeat} from '../parts/html.js';
import {icon, iconButton} from '../parts/icons.js';
import {change, state} from '../parts/state.js';
import {decoded} from '../parts/text.js';
import {mark, openRows, rowsOf, toggleStar} from './actions.js';
import {clean, nameOf, named, wayOf} from './addresses.js';
import {answer, forward, resume} from './draft.js';
import {SIEVE, capability, downloadPath} from './jmap.js';
import {isTrusted, letterView, textView, trust} from './letter.js';
import {hueOf, letterOf, toolsView} from './list.js';
import {readOpened} from './mails.js';
import {go, threadLink} from './place.js';
import {hasPictures} from './sanitize.js';
import {longTime, briefTime, t} from './texts.js';

/** The letters of a conversation, from the first to the last. */
export function conversationView(/** @type {any} */ {thread}) {
  if (!thread) {
    return html`<main class="conversation none"><p class="soft">${t('chooseOne')}<br><span class="small">${t('keysHint')}</span></p></main>`;
  }
  const subject = clean(thread.mails[0]?.subject);
  return html`<main class="conversation">
    <div class="tools" role="toolbar" aria-label=${t('conversation')}>
      <span class="back">${iconButton('back', `${t('back')} (u)`, () => go(threadLink('')))}</span>
      ${toolsView(openRows)}
      <span class="grow"></span>
      <span class=${thread.mails.some((/** @type {any} */ mail) => mail.keywords.$flagged) ? 'star' : ''}>${iconButton('star', `${t('star')} (s)`, () => toggleStar(openRows()))}</span>
    </div>
    ${thread.isGone
      ? html`<p class="soft pad">${t('gone')}</p>`
      : html`<h1 dir=${wayOf(subject)}>${thread.mails.length ? subject || t('noSubject') : ''}</h1>
        ${repeat(thread.mails, (/** @type {any} */ mail) => mail.id, (/** @type {any} */ mail, index) =>
          mail.keywords.$draft ? draftView(mail) : thread.opened.has(mail.id) ? openView(mail, index === thread.mails.length - 1) : closedView(mail))}`}
  </main>`;
}

async function open(/** @type {any} */ mail) {
  const opened = new Set(state.thread.opened);
  opened.delete(mail.id) || opened.add(mail.id);
  change({thread: {...state.thread, opened}});
  await readOpened();
  mark([mail], '$seen', true);
}

const closedView = (/** @type {any} */ mail) => html`<article class="mail closed">
  <button class="plain" aria-expanded="false" @click=${() => open(mail)}>
    <span class="avatar" .style=${hueOf(mail.from?.[0])} aria-hidden="true">${letterOf(mail.from?.[0])}</span>
    <b class="cut" dir="auto">${nameOf(mail.from?.[0])}</b>
    <span class="grow cut soft" dir="auto">${clean(mail.preview)}</span>
    <time class="soft small" datetime=${mail.receivedAt}>${briefTime(mail.receivedAt)}</time></button></article>`;

const draftView = (/** @type {any} */ mail) => html`<article class="mail closed">
  <button class="plain" @click=${() => resume(mail.id)}>
    <span class="avatar" aria-hidden="true">${icon('write')}</span><b class="wrong">${t('draft')}</b>
    <span class="grow cut soft" dir="auto">${clean(mail.preview)}</span></button></article>`;

function openView(/** @type {any} */ mail, /** @type {boolean} */ isLast) {
  const from = mail.from?.[0];
  return html`<article class="mail">
    <header>
      <span class="avatar" .style=${hueOf(from)} aria-hidden="true">${letterOf(from)}</span>
      <div class="grow">
        <div class="line"><b dir="auto">${nameOf(from) || t('nobody')}</b>
          ${from && nameOf(from) !== from.email ? html`<span class="soft small"><bdi>${clean(from.email)}</bdi></span>` : ''}
          ${mail.bodyValues && from ? verdictView(mail) : ''}</div>
        <details class="people small soft"><summary class="cut">${t('to', named([...(mail.to ?? []), ...(mail.cc ?? [])]) || t('nobody'))}</summary>${fieldsView(mail)}</details>
      </div>
      <time class="soft small" datetime=${mail.receivedAt} title=${longTime(mail.receivedAt)}>${briefTime(mail.receivedAt)}</time>
      ${iconButton('reply', `${t('reply')} (r)`, () => answer(mail, false))}
      ${mail.bodyValues ? menuView(mail) : ''}
    </header>
    ${mail.bodyValues ? bodyView(mail) : html`<p class="soft">…</p>`}
    ${isLast && mail.bodyValues
      ? html`<footer class="line">
          <button @click=${() => answer(mail, false)}>${icon('reply')} ${t('reply')}</button>
          ${(mail.to ?? []).length + (mail.cc ?? []).length > 1 ? html`<button @click=${() => answer(mail, true)}>${icon('all')} ${t('replyAll')}</button>` : ''}
          <button @click=${() => forward(mail)}>${icon('forward')} ${t('forward')}</button>
        </footer>`
      : ''}
  </article>`;
}

/** What is done with one letter less often; it closes when one goes elsewhere. */
const menuView = (/** @type {any} */ mail) => {
  const item = (/** @type {any} */ name, /** @type {string} */ label, /** @type {() => unknown} */ run) => html`<li><button class="plain" @click=${(/** @type {any} */ event) => {
    event.target.closest('details').open = false;
    run();
  }}>${icon(name)} ${label}</button></li>`;
  const left = (/** @type {any} */ event) => {
    const menu = event.currentTarget;
    menu.open &&= menu.contains(event.relatedTarget);
  };
  return html`<details class="menu" @focusout=${left}><summary class="button plain only-icon" title=${t('more')} aria-label=${t('more')}>${icon('more')}</summary>
    <ul>${item('all', t('replyAll'), () => answer(mail, true))}${item('forward', t('forward'), () => forward(mail))}
      ${capability(SIEVE) ? item('settings', t('filterLikeThis'), () => filterLike(mail)) : ''}</ul></details>`;
};

const filterLike = async (/** @type {any} */ mail) => (await import('./rules/cards.js')).filterLike(mail);

const fieldsView = (/** @type {any} */ mail) => html`<dl>${[['fieldFrom', mail.from], ['fieldTo', mail.to], ['fieldCc', mail.cc], ['fieldReplyTo', mail.replyTo]]
  .filter(([, people]) => people?.length)
  .map(([name, people]) => html`<dt>${t(name)}</dt><dd>${people.map((/** @type {any} */ one) => html`<bdi>${clean(one.name)} &lt;${clean(one.email)}&gt;</bdi><br>`)}</dd>`)}
  <dt>${t('fieldDate')}</dt><dd>${longTime(mail.receivedAt)}</dd>
  <dt></dt><dd><a href=${downloadPath({...mail, type: 'message/rfc822', name: 'mail.eml'})} download="mail.eml">${t('source')}</a></dd></dl>`;

/** The server's verdict on the From address (docs/web.md); a node of an earlier release has none. */
function verdictView(/** @type {any} */ mail) {
  const {status, domain} = mail.senderVerdict ?? {status: 'unverified', domain: ''};
  const [look, text, why] = /** @type {[string, string, string][]} */ ([
    ['good', t('sure'), t('sureWhy', domain)],
    ['bad', t('false', domain), t('falseWhy', domain)],
    ['', t('unknown'), t('unknownWhy', domain || clean(mail.from[0].email))],
    ['good', t('ours'), t('oursWhy')],
  ])[['verified', 'failed', 'unverified', 'submitted'].indexOf(status)];
  return html`<span class="pill ${look}" title=${why}>${text}</span>`;
}

/** What browsers show as it is, and a mail may have between its texts, or alone. */
const PICTURE = /^image\/(?:png|jpeg|gif|webp|avif|bmp)$/i;

/** Looked through once, however long it is: the page is drawn again with each key and each step of the list. */
function bodyView(/** @type {any} */ mail) {
  const withPictures = state.picturesIn.has(mail.id) || (isTrusted(mail.from?.[0]?.email ?? '') && mail.senderVerdict?.status !== 'failed');
  return guard([mail.bodyValues, withPictures, t.language], () => piecesView(mail, withPictures));
}

/** What the mail has: its text and pictures, in several pieces perhaps, and what is attached. */
function piecesView(/** @type {any} */ mail, /** @type {boolean} */ withPictures) {
  const sender = mail.from?.[0]?.email ?? '';
  const pieces = mail.htmlBody.filter((/** @type {any} */ part) => mail.bodyValues[part.partId] || PICTURE.test(part.type));
  const parts = pieces.filter((/** @type {any} */ part) => mail.bodyValues[part.partId]);
  const isHtml = parts.some((/** @type {any} */ part) => part.type === 'text/html');
  const text = (/** @type {any} */ part) => mail.bodyValues[part.partId].value;
  const wantsPictures = isHtml && !withPictures && parts.some((/** @type {any} */ part) => hasPictures(text(part)));
  const shown = new Set(parts.flatMap((/** @type {any} */ part) => [...text(part).matchAll(/cid:([^"'\s)>]+)/gi)].map(([, cid]) => decoded(cid))));
  const attached = [...new Set([...mail.htmlBody, ...mail.attachments])].filter((/** @type {any} */ part) => !pieces.includes(part) && !(part.cid && shown.has(part.cid)));
  return html`
    ${wantsPictures
      ? html`<div class="ask small">${icon('image')}<span class="grow">${t('picturesHidden')}</span>
          <button class="link" @click=${() => change({picturesIn: new Set([...state.picturesIn, mail.id])})}>${t('showPictures')}</button>
          ${sender && mail.senderVerdict?.status !== 'failed' ? html`<button class="link" @click=${() => trust(sender)}>${t('alwaysPictures')}</button>` : ''}</div>`
      : ''}
    <div class="body">${pieces.map((/** @type {any} */ part) =>
      !parts.includes(part) ? pictureView(part) : part.type === 'text/html' ? frameView(mail, text(part), withPictures) : textView(text(part)))}</div>
    ${parts.some((/** @type {any} */ part) => mail.bodyValues[part.partId].isTruncated) ? html`<p class="soft small">${t('truncated')}</p>` : ''}
    ${attached.length ? html`<ul class="attached">${attached.map(attachmentView)}</ul>` : ''}`;
}

/** A frame that has been filled is not filled with anything else: another one takes its place. */
const frameView = (/** @type {any} */ mail, /** @type {string} */ text, /** @type {boolean} */ withPictures) =>
  html`${repeat([`${mail.id} ${withPictures}`], (key) => key, () => letterView(mail, text, withPictures))}`;

const pictureView = (/** @type {any} */ part) => {
  const name = clean(part.name) || t('unnamed');
  return html`<a class="picture" href=${downloadPath(part)} download=${name} title=${name}><img src=${downloadPath(part)} alt=${name}></a>`;
};

const attachmentView = (/** @type {any} */ part) => {
  const name = clean(part.name) || t('unnamed');
  return html`<li><a class="button" href=${downloadPath(part)} download=${name} title=${name}>${icon(/^image\//.test(part.type) ? 'image' : 'attach')}
    <bdi class="cut">${name}</bdi><span class="soft small">${bytes(part.size)}</span></a></li>`;
};

/** The last letter that is no draft: what keys answer. */
export const lastLetter = () => state.thread?.mails.findLast((/** @type {any} */ mail) => !mail.keywords.$draft && mail.bodyValues);

/** The conversation was looked at: nothing of it is new any more. */
export const sawThread = () => {
  const {mails, opened, id} = state.thread;
  const others = rowsOf([id]).flatMap((/** @type {any} */ row) => row.mails);
  return mark([...new Set([...mails.filter((/** @type {any} */ mail) => opened.has(mail.id)), ...others.filter((/** @type {any} */ mail) => opened.has(mail.id))])], '$seen', true);
};
