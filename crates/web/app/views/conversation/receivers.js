// Decides who can get a forward.

/** Lockstep's own bot tells admins of problems, and reads nothing. @param {{ handle?: string }} target */
export const isReceiver = ({ handle }) => handle !== "lockstep:bot";
