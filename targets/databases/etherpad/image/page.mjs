// An emulated page for editing a pad: Etherpad's own client code, with a string in place of the editor widget.
import { createRequire } from 'node:module';

const require = createRequire('/opt/etherpad/src/static/js/');
const io = require('socket.io-client');
const AttributePool = require('./AttributePool');
const Changeset = require('./Changeset');
const { makeChangesetTracker } = require('./changesettracker');

// That code expects browser globals and the chat module, which needs a DOM.
globalThis.window = { console };
globalThis.clientVars = { colorPalette: [] };
const chat = require.resolve('./chat');
require.cache[chat] = { id: chat, filename: chat, loaded: true, exports: { chat: {} } };

/** Loads a fresh instance of Etherpad's collaboration client module, which keeps the state of one page. */
function collaboration() {
  const path = require.resolve('./collab_client');
  delete require.cache[path];
  return require(path).getCollabClient;
}

/** The visible text, with the editor interface that Etherpad's client code calls. */
class Editor {
  #pool = new AttributePool();
  #author = '';
  #tracker = makeChangesetTracker({ setTimeout }, this.#pool, {
    withCallbacks: (_, act) =>
      act({
        setDocumentAttributedText: ({ text }) => (this.text = text),
        applyChangesetToDocument: (changes) => (this.text = Changeset.applyToText(changes, this.text)),
      }),
  });
  text = '\n';
  setBaseAttributedText = this.#tracker.setBaseAttributedText;
  applyChangesToBase = this.#tracker.applyChangesToBase;
  applyPreparedChangesetToBase = this.#tracker.applyPreparedChangesetToBase;
  setUserChangeNotificationCallback = this.#tracker.setUserChangeNotificationCallback;

  getInInternationalComposition() {
    return null;
  }

  /** Returns the edits that have not been sent yet. Etherpad looks up the author in the parent window. */
  prepareUserChangeset() {
    globalThis.parent = { parent: { pad: { myUserInfo: { userId: this.#author } } } };
    return this.#tracker.prepareUserChangeset();
  }

  setAuthorInfo() {}

  setProperty(name, value) {
    if (name === 'userAuthor') this.#author = value;
  }

  /** Replaces a range of characters. */
  replace(start, length, text) {
    const author = [['author', this.#author]];
    const changes = Changeset.makeSplice(this.text, start, length, text, author, this.#pool);
    this.text = Changeset.applyToText(changes, this.text);
    this.#tracker.composeUserChangeset(changes);
  }
}

/** A pad that is open in a browser. It reconnects with the same logic and timing as Etherpad's own page. */
export class Page {
  #editor = new Editor();
  #hello;
  #socket;
  #collaboration;
  #ended;
  /** Edits that the server has not accepted yet: those waiting to be sent, and those in flight. */
  #typed = [];
  #sent = [];
  /** True if the page is editable. It is read-only while it reconnects. */
  isOpen = false;

  /**
   * @param token the author token of the browser
   * @param reconnects false if the user reloads the page when its connection is lost
   * @param ended called when the page is disconnected for good and must be reloaded
   */
  constructor({ url, pad, token, reconnects, ended }) {
    this.#hello = { component: 'pad', type: 'CLIENT_READY', padId: pad, token, protocolVersion: 2 };
    this.#ended = ended;
    this.#socket = io(url, {
      ...{ forceNew: true, query: { padId: pad } },
      ...{ reconnectionAttempts: 5, reconnectionDelay: 1000, reconnectionDelayMax: 5000 },
    });
    const reconnecting = () => {
      if (!reconnects) return this.#end('The page is being reloaded');
      this.#pause();
      this.#collaboration?.setChannelState('RECONNECTING');
    };
    this.#socket
      .once('connect', () => this.#socket.json.send(this.#hello))
      .on('reconnect', () => this.#reconnected())
      .on('reconnecting', reconnecting)
      .on('reconnect_failed', () => this.#end('The page failed to reconnect'))
      .on('error', () => this.#pause())
      .on('message', (message) => this.#onMessage(message))
      .on('disconnect', (reason) => {
        if (reason !== 'io server disconnect') return;
        reconnecting();
        this.#socket.connect();
      });
  }

  /** The text on the page; undefined while it is loading. */
  get text() {
    return this.#collaboration && this.#editor.text;
  }

  /** Edits the text like a user, and waits until the server has accepted the edit. */
  replace(start, length, text) {
    this.#editor.replace(start, length, text);
    return new Promise((resolve, reject) => this.#typed.push({ resolve, reject }));
  }

  /** Waits for a round trip to the server, so that all earlier messages have arrived. */
  hear() {
    return new Promise((resolve) => {
      this.#socket.once('pong', resolve);
      this.#socket.io.engine.ping();
    });
  }

  #pause() {
    this.#collaboration?.setStateIdle();
    this.#collaboration?.setIsPendingRevision(true);
  }

  #reconnected() {
    const page = this.#collaboration;
    page?.setChannelState('CONNECTED');
    this.#socket.json.send({
      ...this.#hello,
      ...(page && { reconnect: true, client_rev: page.getCurrentRevisionNumber() }),
    });
  }

  #onMessage(message) {
    if (message.disconnect) this.#end(`The server closed the connection: ${message.disconnect}`);
    else if (this.#collaboration) this.#collaboration.handleMessageFromServer(message);
    else if (message.type === 'CLIENT_VARS') this.#start(message.data);
  }

  #start({ userId, collab_client_vars: state }) {
    const pad = { socket: this.#socket, getUserId: () => userId };
    this.#collaboration = collaboration()(this.#editor, state, { userId }, {}, pad);
    this.#collaboration.setOnInternalAction((action) => {
      if (action === 'commitPerformed') this.#sent.push(...this.#typed.splice(0));
      if (action === 'commitAcceptedByServer') for (const { resolve } of this.#sent.splice(0)) resolve();
    });
    this.#collaboration.setOnChannelStateChange((channel, reason) => {
      this.isOpen = channel === 'CONNECTED';
      if (channel === 'DISCONNECTED') this.#end(`The page disconnected: ${reason}`);
    });
    this.isOpen = true;
  }

  #end(reason) {
    if (!this.#ended) return;
    const ended = this.#ended;
    this.#ended = undefined;
    this.isOpen = false;
    this.#socket.removeAllListeners();
    this.#socket.close();
    for (const { reject } of [...this.#sent, ...this.#typed]) reject(new Error(reason));
    ended(reason);
  }
}
