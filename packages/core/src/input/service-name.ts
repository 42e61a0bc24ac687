/** Whether Restate's schema of manifests allows this name for a service. */
export const isServiceName = (name: string): boolean => /^(?:[a-z]|_[a-z\d])[\w.-]*$/i.test(name)
