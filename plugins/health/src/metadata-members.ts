/** The last step of all fixes for a metadata store that does not work. */
export const doNotProvision = 'Do not provision the cluster again, because that creates a second cluster.'
