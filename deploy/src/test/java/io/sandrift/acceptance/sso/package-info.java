/** Tests of single sign-on against a real identity provider. */
@NullMarked
package io.sandrift.acceptance.sso;

import org.jspecify.annotations.NullMarked;
