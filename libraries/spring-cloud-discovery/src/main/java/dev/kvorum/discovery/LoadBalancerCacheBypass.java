package dev.kvorum.discovery;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.aopalliance.intercept.MethodInterceptor;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.cache.Cache;
import org.springframework.cloud.loadbalancer.cache.LoadBalancerCacheManager;

/// Keeps the instances from etcd out of the load balancer's cache, so that each call sees what the watch has reported.
/// This works with every list supplier, and the instances of other discovery clients are still cached.
final class LoadBalancerCacheBypass implements BeanPostProcessor {
  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    return bean instanceof LoadBalancerCacheManager caches ? new Caches(caches) : bean;
  }

  private static final class Caches implements LoadBalancerCacheManager {
    private final LoadBalancerCacheManager original;
    private final Map<Cache, Cache> filtered = new ConcurrentHashMap<>();

    Caches(LoadBalancerCacheManager original) {
      this.original = original;
    }

    @Override
    public @Nullable Cache getCache(String name) {
      Cache cache = original.getCache(name);
      return cache == null ? null : filtered.computeIfAbsent(cache, Caches::filter);
    }

    @Override
    public Collection<String> getCacheNames() {
      return original.getCacheNames();
    }

    private static Cache filter(Cache cache) {
      MethodInterceptor skipPuts = call -> {
        boolean isSkipped = call.getMethod().getName().equals("put") && isFromEtcd(call.getArguments()[1]);
        return isSkipped ? null : call.proceed();
      };
      ProxyFactory proxy = new ProxyFactory(cache);
      proxy.addAdvice(skipPuts);
      return (Cache) proxy.getProxy(Cache.class.getClassLoader());
    }

    private static boolean isFromEtcd(@Nullable Object value) {
      return value instanceof List<?> list && list.stream().anyMatch(InstanceRecords.Discovered.class::isInstance);
    }
  }
}
