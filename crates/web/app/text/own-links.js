// Recognizes links to this server.

const SCREEN = /^\/(c|search|files|stars|inbox|threads|later|people|channels)(\/|$)/;
const MESSAGE = /^\/c\/[^/?#]+\/(\d{10}\.\d{6})\/?(\?|#|$)/;

/** The path of a link to one of the page's screens. @param {string} href @param {string[]} servers their addresses */
export function ownPath(href, servers) {
  const server = servers.map((one) => one.replace(/\/*$/, "/")).find((one) => href.startsWith(one));
  const path = server ? href.slice(server.length - 1) : "";
  return SCREEN.test(path.split(/[?#]/)[0]) ? path : undefined;
}

/** The message at which a path opens. @param {string} path */
export const linkedId = (path) =>
  (path.startsWith("/c/") && /[?&]reply=(\d{10}\.\d{6})(&|#|$)/.exec(path) || MESSAGE.exec(path))?.[1];
