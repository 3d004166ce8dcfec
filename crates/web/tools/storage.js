// For unit tests: local storage in memory. Import it before the store.

const methods = {
  getItem: (name) => storage[name] ?? null,
  setItem: (name, value) => void (storage[name] = value),
  removeItem: (name) => void delete storage[name],
};

export const storage = Object.create(methods);
Object.defineProperty(globalThis, "localStorage", { value: storage });
