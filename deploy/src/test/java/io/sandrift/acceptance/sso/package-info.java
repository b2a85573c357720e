/** Tests of single sign-on against real identity providers. */
@NullMarked
package io.sandrift.acceptance.sso;

import org.jspecify.annotations.NullMarked;
