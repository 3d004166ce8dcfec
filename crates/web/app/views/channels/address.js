// Turns a typed address into the target of a bookmark.

/** Null unless it leads to a web page. Without a scheme, it gets https. @param {string} typed */
export function webAddress(typed) {
  const text = typed.trim();
  // The parser would take the first part of a path for a host.
  if (/^\/(?!\/)/.test(text)) return null;

  const hasScheme = /^[a-z][a-z\d+.-]*:(?!\d+([/?#]|$))/i.test(text);
  try {
    const url = new URL(hasScheme ? text : `https://${text}`);
    // Chromium encodes a blank in a host, where other browsers refuse it.
    return ["http:", "https:"].includes(url.protocol) && !url.host.includes("%") ? url : null;
  } catch {
    return null;
  }
}
