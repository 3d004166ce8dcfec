// Turns what people type into the name of a public channel.

/** The server checks the rest, and explains its rules. @param {string} typed */
export const channelName = (typed) => typed.trim().replace(/^#\s*/, "").toLowerCase().replace(/\s+/g, "-");
